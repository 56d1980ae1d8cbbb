<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>app</groupId>
  <artifactId>oldest</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <description>The class paths of the script "check" in this folder.</description>

  <properties>
    <vertx.member>5.1.0</vertx.member>
    <vertx.client>5.0.0</vertx.client>
    <vertx>${vertx.member}</vertx>
    <!-- Older than a member needs. What resolves with it and with the build's version also resolves
         with the versions in between. -->
    <vertx-grpc>5.0.7</vertx-grpc>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Also selects the Netty and the Jackson that this Vert.x requires. -->
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-dependencies</artifactId><version>${vertx}</version><type>pom</type><scope>import</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <profiles>
    <profile>
      <id>libraries</id>
      <dependencies>
        <dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId></dependency>
        <dependency><groupId>io.vertx</groupId><artifactId>vertx-web</artifactId></dependency>
        <dependency><groupId>io.vertx</groupId><artifactId>vertx-rx-java3</artifactId><version>${vertx.client}</version></dependency>
        <dependency><groupId>io.vertx</groupId><artifactId>vertx-service-discovery</artifactId><version>${vertx.client}</version></dependency>
        <dependency><groupId>io.vertx</groupId><artifactId>vertx-grpc-server</artifactId><version>${vertx-grpc}</version></dependency>
        <dependency><groupId>io.vertx</groupId><artifactId>vertx-grpc-client</artifactId><version>${vertx-grpc}</version></dependency>
        <dependency><groupId>io.vertx</groupId><artifactId>vertx-grpc-common</artifactId><version>${vertx-grpc}</version></dependency>
        <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>3.25.0</version></dependency>
        <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId><version>3.25.0</version></dependency>
        <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>1.15.0</version></dependency>
        <dependency><groupId>org.springframework.security</groupId><artifactId>spring-security-crypto</artifactId><version>6.5.0</version></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>1.7.0</version></dependency>
        <dependency><groupId>com.hazelcast</groupId><artifactId>hazelcast</artifactId><version>5.5.0</version></dependency>
        <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>2.31.32</version></dependency>
        <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-actuator-autoconfigure</artifactId><version>3.5.0</version></dependency>
        <!-- Only Spring Boot 4 has this artifact. -->
        <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-health</artifactId><version>4.0.0</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
        <dependency><groupId>org.springframework.integration</groupId><artifactId>spring-integration-core</artifactId><version>6.5.0</version></dependency>
        <dependency><groupId>net.javacrumbs.shedlock</groupId><artifactId>shedlock-core</artifactId><version>6.0.1</version></dependency>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><version>5.8.0</version></dependency>
      </dependencies>
    </profile>
    <profile>
      <id>proguard</id>
      <dependencies>
        <dependency><groupId>com.guardsquare</groupId><artifactId>proguard-base</artifactId><version>7.10.0</version></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
