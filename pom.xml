<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.balsa</groupId>
  <artifactId>balsa</artifactId>
  <version>0.13.0</version>
  <packaging>jar</packaging>
  <name>Balsa</name>
  <description>A strongly consistent key-value store for the JVM: an etcd you can embed.</description>
  <url>${release.url}</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>${release.developer}</name>
    </developer>
  </developers>
  <scm>
    <connection>${release.scm}</connection>
    <url>${release.url}</url>
  </scm>

  <properties>
    <!-- What only the project's owner can supply for Maven Central: these three, and above a groupId
         whose namespace the owner has verified there. Both artifacts take them from here. -->
    <release.url/>
    <release.scm/>
    <release.developer/>

    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-24T00:00:00Z</project.build.outputTimestamp>
    <vertx.version>5.2.5</vertx.version>
    <!-- The latest complete releases of the Vert.x modules that lag behind. -->
    <vertx-grpc.version>5.2.3</vertx-grpc.version>
    <vertx-bridge.version>5.2.3</vertx-bridge.version>
    <vertx-opentelemetry.version>5.2.3</vertx-opentelemetry.version>
    <!-- Older than Vert.x; only the clients that it generates are used. -->
    <vertx-grpc-plugin.version>5.0.7</vertx-grpc-plugin.version>
    <protobuf.version>4.37.1</protobuf.version>
    <!-- The protobuf of grpc-java. Code that is generated and compiled with it also runs with newer
         ones, but not the other way round. -->
    <protobuf.oldest>3.25.8</protobuf.oldest>
    <!-- The oldest of Spring Boot 4, so that io.balsa.spring uses nothing newer. -->
    <spring-boot.version>4.0.10</spring-boot.version>
    <aws.version>2.61.10</aws.version>
    <!-- The last whose test suite is published. -->
    <shedlock.version>6.6.1</shedlock.version>
    <slf4j.version>2.0.20</slf4j.version>
    <junit.version>6.1.3</junit.version>
    <kubernetes-model.version>8.0.0</kubernetes-model.version>
    <jmh.version>1.37</jmh.version>
    <asm.version>9.11.1</asm.version>
    <cyclonedx.version>13.5.0</cyclonedx.version>
    <!-- The files of io.balsa:balsa-shaded: see package io.balsa.build in src/main/build. -->
    <shaded.directory>${project.build.directory}/shaded</shaded.directory>
    <shaded.name>${shaded.directory}/balsa-shaded-${project.version}</shaded.name>
    <shaded.api>io/balsa/jdk/*.java,io/balsa/machine/*.java,io/balsa/shedlock/*.java,io/balsa/spring/*.java,io/balsa/client/*Exception.java,io/balsa/client/ErrorKinds.java,io/balsa/client/ValueChange.java,io/balsa/client/ValueEntry.java</shaded.api>
    <!-- The test kit: see src/main/testkit. Both libraries have the same Javadoc for it. -->
    <testkit.sources>${project.basedir}/src/main/testkit/java</testkit.sources>
    <testkit.classes>${project.build.directory}/testkit-classes</testkit.classes>
    <testkit.javadoc>${project.build.directory}/balsa-${project.version}-testkit-javadoc.jar</testkit.javadoc>
    <!-- Parts of the build that the profiles server and without-tests leave out. -->
    <libraries.skip>false</libraries.skip>
    <maven.test.skip>false</maven.test.skip>
    <!-- The repository that mvn deploy writes both artifacts to, and its id in settings.xml. -->
    <deploy.url>${project.baseUri}target/repository</deploy.url>
    <deploy.id>balsa</deploy.id>
    <!-- Not run by mvn verify: see src/test/suites. -->
    <excludedGroups>extended,slow</excludedGroups>
    <!-- Heap of the unit tests; the state explorer needs more. -->
    <test.heap>1g</test.heap>
    <!-- Further JVM options of the tests, and the number of JVMs: see profile all-tests. -->
    <test.jvm>-Djunit.jupiter.execution.timeout.default=7d</test.jvm>
    <unit.forks>1</unit.forks>
    <cluster.forks>1</cluster.forks>
    <!-- The tests that are compiled and run: see profile vertx-tests. -->
    <test.sources>src/test/java</test.sources>
    <test.roots.skip>false</test.roots.skip>
    <test.classes>${project.build.directory}/test-classes</test.classes>
    <test.reports>${project.build.directory}/surefire-reports</test.reports>
    <!-- The jar that tests with real processes start: see src/test/run. -->
    <test.jar>${project.build.directory}/balsa.jar</test.jar>
    <!-- Options of JMH: see package io.balsa.raft.bench. -->
    <jmh.args>-prof gc</jmh.args>
    <bench.classes>target/bench-classes</bench.classes>
    <!-- The developer's own AWS settings, which tests do not inherit. -->
    <aws.variables>AWS_ACCESS_KEY_ID,AWS_SECRET_ACCESS_KEY,AWS_SESSION_TOKEN,AWS_REGION,AWS_PROFILE,AWS_WEB_IDENTITY_TOKEN_FILE,AWS_CONTAINER_CREDENTIALS_FULL_URI,AWS_CONTAINER_CREDENTIALS_RELATIVE_URI,AWS_IGNORE_CONFIGURED_ENDPOINT_URLS</aws.variables>
    <!-- JVM options that Hazelcast needs; the manifest of balsa.jar has them too. -->
    <hazelcast.access>--add-modules java.se --add-exports java.base/jdk.internal.ref=ALL-UNNAMED --add-opens java.base/java.lang=ALL-UNNAMED --add-opens java.base/sun.nio.ch=ALL-UNNAMED --add-opens java.management/sun.management=ALL-UNNAMED --add-opens jdk.management/com.sun.management.internal=ALL-UNNAMED</hazelcast.access>
    <!-- The classes that pitest:mutationCoverage mutates. -->
    <mutate>io.balsa.raft.*</mutate>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- The first import wins, so overrides must precede the Vert.x stack. -->
      <dependency>
        <!-- For the jars that bundle Netty. An application gets the Netty that its Vert.x asks for. -->
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>4.2.22.Final</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>2.23.1</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <!-- For the tests' Kubernetes model, which needs a newer one than Vert.x brings. -->
        <groupId>tools.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>3.3.1</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.apache.logging.log4j</groupId>
        <artifactId>log4j-bom</artifactId>
        <version>2.26.1</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>1.18.1</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>1.69.1</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <!-- That of Vert.x is older than Gson needs. -->
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>2.54.0</version>
      </dependency>
      <dependency>
        <groupId>io.reactivex.rxjava3</groupId>
        <artifactId>rxjava</artifactId>
        <version>3.1.12</version>
      </dependency>
      <dependency>
        <!-- Only for jetcd, in tests. Its newest release needs a newer Vert.x than ours. -->
        <groupId>io.vertx</groupId>
        <artifactId>vertx-grpc</artifactId>
        <version>5.1.2</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-grpc-server</artifactId>
        <version>${vertx-grpc.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-grpc-client</artifactId>
        <version>${vertx-grpc.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-grpc-common</artifactId>
        <version>${vertx-grpc.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-opentelemetry</artifactId>
        <version>${vertx-opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-dependencies</artifactId>
        <version>${vertx.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-core</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-web</artifactId>
    </dependency>
    <dependency>
      <!-- Declared, because the release that vertx-web asks for does not resolve. -->
      <groupId>io.vertx</groupId>
      <artifactId>vertx-eventbus-bridge-common</artifactId>
      <version>${vertx-bridge.version}</version>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-grpc-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-grpc-client</artifactId>
    </dependency>
    <dependency>
      <!-- No class uses it, but the module of vertx-grpc-client requires it. Declared, because
           dependent projects would get the older version of Vert.x. -->
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
      <version>33.8.0-jre</version>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-codegen-api</artifactId>
    </dependency>
    <dependency>
      <!-- Brings vertx-rx-gen and vertx-rx-java3-gen, which despite their names hold its runtime. -->
      <groupId>io.vertx</groupId>
      <artifactId>vertx-rx-java3</artifactId>
    </dependency>
    <dependency>
      <!-- Declared, because dependent projects would get the older version of vertx-rx-java3. -->
      <groupId>io.reactivex.rxjava3</groupId>
      <artifactId>rxjava</artifactId>
    </dependency>
    <dependency>
      <!-- Only for the server's jar: its setting event-bus=clustered. -->
      <groupId>io.vertx</groupId>
      <artifactId>vertx-hazelcast</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- For discovery=hazelcast. The server includes it; an application adds it if it needs it. -->
      <groupId>com.hazelcast</groupId>
      <artifactId>hazelcast</artifactId>
      <version>5.7.0</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- Only for the server's jar, as its exporter: members use the tracer of their Vert.x. -->
      <groupId>io.vertx</groupId>
      <artifactId>vertx-opentelemetry</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-otlp</artifactId>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <!-- Large, with Kotlin. The client of the JDK does. -->
          <groupId>io.opentelemetry</groupId>
          <artifactId>opentelemetry-exporter-sender-okhttp</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-sender-jdk</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- For the exporter's warnings. -->
      <groupId>org.slf4j</groupId>
      <artifactId>jul-to-slf4j</artifactId>
      <version>${slf4j.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
      <version>${protobuf.version}</version>
    </dependency>
    <dependency>
      <!-- Works with protobuf 3.25 and 4. In 4.36 it has generated code, which needs that runtime. -->
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java-util</artifactId>
      <version>4.33.6</version>
    </dependency>
    <dependency>
      <!-- Declared, because dependent projects would get the older version of protobuf-java-util. -->
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
      <version>2.15.0</version>
    </dependency>
    <dependency>
      <!-- For bcrypt; it needs nothing else of Spring. The version of Spring Boot 3.5, so that it
           upgrades no application's Spring Security. The profile checkout has the bundled one. -->
      <groupId>org.springframework.security</groupId>
      <artifactId>spring-security-crypto</artifactId>
      <version>6.5.11</version>
    </dependency>
    <dependency>
      <groupId>org.bitbucket.b_c</groupId>
      <artifactId>jose4j</artifactId>
      <version>0.9.7</version>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
      <version>2.2.2</version>
    </dependency>
    <dependency>
      <!-- Charts of the live page. -->
      <groupId>org.webjars.npm</groupId>
      <artifactId>uplot</artifactId>
      <version>1.6.30</version>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
      <version>4.7.7</version>
    </dependency>
    <dependency>
      <!-- Only for the server's jar: the datagram that tells systemd that a member serves. -->
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-classes-epoll</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-x86_64</classifier>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-aarch_64</classifier>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
      <version>2.7</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <version>${slf4j.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.logging.log4j</groupId>
      <artifactId>log4j-core</artifactId>
      <!-- Only for the server's jar; an application that embeds a member selects its own logger. -->
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.apache.logging.log4j</groupId>
      <artifactId>log4j-slf4j2-impl</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>

    <dependency>
      <!-- For backups in a bucket. The server includes the SDK; an application adds it if it needs it. -->
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>s3</artifactId>
      <version>${aws.version}</version>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>apache-client</artifactId>
        </exclusion>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>apache5-client</artifactId>
        </exclusion>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>netty-nio-client</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- For web identity tokens, as with IAM roles for Kubernetes service accounts. -->
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>sts</artifactId>
      <version>${aws.version}</version>
      <scope>runtime</scope>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>apache-client</artifactId>
        </exclusion>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>apache5-client</artifactId>
        </exclusion>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>netty-nio-client</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- The SDK's smallest HTTP client. -->
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>url-connection-client</artifactId>
      <version>${aws.version}</version>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- For its backend in io.balsa.client.spi; its users bring their own version. -->
      <groupId>io.vertx</groupId>
      <artifactId>vertx-service-discovery</artifactId>
      <version>5.0.10</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <!-- For the gauges in io.balsa.micrometer and io.balsa.spring; their users have Micrometer. -->
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <!-- For io.balsa.junit5; its users have JUnit. -->
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <!-- For io.balsa.shedlock; its users have ShedLock. -->
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-core</artifactId>
      <version>${shedlock.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- For io.balsa.spring; its users have Spring. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-autoconfigure</artifactId>
      <version>${spring-boot.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-health</artifactId>
      <version>${spring-boot.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <!-- A lock of the JDK API lasts until the end of a Spring transaction. The version of
           the Spring Boot above. -->
      <groupId>org.springframework</groupId>
      <artifactId>spring-tx</artifactId>
      <version>7.0.11</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <!-- Only for the HealthIndicator of Spring Boot 3, which is in another package. -->
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-actuator</artifactId>
      <version>3.5.16</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- Spring's Health has its annotations, and the compiler warns of unknown ones. -->
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <!-- Version 6.5, because BalsaLockRegistry's generic overrides do not compile against 7.
           They serve callers of both versions. The Spring Framework comes from Spring Boot. -->
      <groupId>org.springframework.integration</groupId>
      <artifactId>spring-integration-core</artifactId>
      <version>6.5.10</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>org.springframework</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.micrometer</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>

    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <version>3.27.7</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <version>4.55.0</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.deque.html.axe-core</groupId>
      <artifactId>selenium</artifactId>
      <version>4.14.1</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>org.seleniumhq.selenium</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <!-- Downloads browsers. -->
          <groupId>io.github.bonigarcia</groupId>
          <artifactId>webdrivermanager</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <version>1.5.1</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-web-client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The Java client of etcd, whose whole API is tested against Balsa. It shares Vert.x and Netty
         with Balsa, as in an application that uses both. -->
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <!-- 0.8.8 links only with Vert.x 4. -->
      <version>0.8.7</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-test</artifactId>
      <version>${spring-boot.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Spring Integration needs it in the AOT processing of BuildStepsTest. -->
      <groupId>org.springframework</groupId>
      <artifactId>spring-messaging</artifactId>
      <version>7.0.11</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-spring</artifactId>
      <version>${shedlock.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <!-- Its older version would replace Spring Boot's. -->
          <groupId>org.springframework</groupId>
          <artifactId>spring-context</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-test-support</artifactId>
      <version>${shedlock.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- JPA on an in-process database, which shows the tests of locks a lost update and a row lock. -->
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-orm</artifactId>
      <version>7.0.11</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.hibernate.orm</groupId>
      <artifactId>hibernate-core</artifactId>
      <version>7.4.17.Final</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <version>2.5.252</version>
      <scope>test</scope>
    </dependency>
    <!-- The cron parsers that applications without Spring use for the calendars of jobs. -->
    <dependency>
      <groupId>com.cronutils</groupId>
      <artifactId>cron-utils</artifactId>
      <version>9.2.1</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.quartz-scheduler</groupId>
      <artifactId>quartz</artifactId>
      <version>2.5.2</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.openjdk.jmh</groupId>
      <artifactId>jmh-core</artifactId>
      <version>${jmh.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Checks the manifests in deploy/kubernetes. -->
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-core</artifactId>
      <version>${kubernetes-model.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-apps</artifactId>
      <version>${kubernetes-model.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-policy</artifactId>
      <version>${kubernetes-model.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-networking</artifactId>
      <version>${kubernetes-model.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>balsa-${project.version}</finalName>
    <testSourceDirectory>${test.sources}</testSourceDirectory>
    <testOutputDirectory>${test.classes}</testOutputDirectory>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
        <includes>
          <include>io/balsa/data/version.txt</include>
        </includes>
      </resource>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>false</filtering>
        <excludes>
          <exclude>io/balsa/data/version.txt</exclude>
        </excludes>
      </resource>
      <resource>
        <directory>${project.basedir}</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,)</version>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                </requireMavenVersion>
                <requirePluginVersions/>
              </rules>
            </configuration>
          </execution>
          <execution>
            <!-- Not bound to a phase: see .ci/lint. -->
            <id>dependencies</id>
            <configuration>
              <rules>
                <!-- Each library gets at least the versions that it requires. -->
                <requireUpperBoundDeps>
                  <excludes>
                    <!-- Its declaration above gives the reason. -->
                    <exclude>io.vertx:vertx-eventbus-bridge-common</exclude>
                  </excludes>
                </requireUpperBoundDeps>
                <banDuplicateClasses>
                  <findAllDuplicates>true</findAllDuplicates>
                </banDuplicateClasses>
              </rules>
            </configuration>
          </execution>
        </executions>
        <dependencies>
          <dependency>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>extra-enforcer-rules</artifactId>
            <version>1.15.0</version>
          </dependency>
        </dependencies>
      </plugin>
      <plugin>
        <!-- Not bound to a phase: see .ci/lint. -->
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <java>
            <includes>
              <include>src/main/build/java/**/*.java</include>
              <include>src/main/java/**/*.java</include>
              <include>src/main/testkit/java/**/*.java</include>
              <include>src/test/bench/java/**/*.java</include>
              <include>src/test/java/**/*.java</include>
              <include>src/test/vertx/java/**/*.java</include>
            </includes>
            <googleJavaFormat>
              <!-- The newest that Spotless can run. -->
              <version>1.36.1</version>
            </googleJavaFormat>
            <removeUnusedImports/>
          </java>
          <upToDateChecking>
            <enabled>true</enabled>
          </upToDateChecking>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>3.9.1</version>
        <executions>
          <execution>
            <!-- For IDEs, which do not run the two generators. -->
            <id>generated</id>
            <goals>
              <goal>add-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>${project.build.directory}/generated-sources/protobuf</source>
                <source>${project.build.directory}/generated-sources/codegen</source>
              </sources>
            </configuration>
          </execution>
          <execution>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <skipAddTestSource>${test.roots.skip}</skipAddTestSource>
              <sources>
                <source>${testkit.sources}</source>
                <source>src/test/bench/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <version>5.1.14</version>
        <configuration>
          <protoc>${protobuf.oldest}</protoc>
          <sourceDirectories>
            <sourceDirectory>${project.basedir}/src/main/proto</sourceDirectory>
          </sourceDirectories>
          <plugins>
            <plugin kind="jvm-maven">
              <groupId>io.vertx</groupId>
              <artifactId>vertx-grpc-protoc-plugin2</artifactId>
              <version>${vertx-grpc-plugin.version}</version>
              <mainClass>io.vertx.grpc.plugin.VertxGrpcGenerator</mainClass>
              <jvmArgs>
                <!-- Only clients: the generated servers do not compile with the newer Vert.x. -->
                <jvmArg>--grpc-client</jvmArg>
              </jvmArgs>
              <jvmConfigArgs>
                <jvmConfigArg>--sun-misc-unsafe-memory-access=allow</jvmConfigArg>
                <jvmConfigArg>-XX:TieredStopAtLevel=1</jvmConfigArg>
              </jvmConfigArgs>
            </plugin>
          </plugins>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>generate</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <parameters>true</parameters>
          <compilerArgs>
            <arg>-Xlint:all,-processing,-classfile,-serial</arg>
            <arg>-Werror</arg>
            <!-- Else the JVM generates classes for each + of strings when it first runs. -->
            <arg>-XDstringConcat=inline</arg>
          </compilerArgs>
        </configuration>
        <executions>
          <execution>
            <!-- Generates the RxJava 3 API. A separate execution, because the warnings of the processor
                 cannot be disabled and would be errors; a separate folder, because compiling
                 empties its own. In this phase, because javadoc:javadoc runs no later one. -->
            <id>codegen</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>compile</goal>
            </goals>
            <configuration>
              <proc>only</proc>
              <createMissingPackageInfoClass>false</createMissingPackageInfoClass>
              <showWarnings>false</showWarnings>
              <compilerArgs combine.self="override"/>
              <useIncrementalCompilation>false</useIncrementalCompilation>
              <includes>
                <include>io/balsa/*.java</include>
                <include>io/balsa/client/*.java</include>
              </includes>
              <generatedSourcesDirectory>${project.build.directory}/generated-sources/codegen</generatedSourcesDirectory>
              <annotationProcessors>
                <annotationProcessor>io.vertx.codegen.processor.Processor</annotationProcessor>
              </annotationProcessors>
              <annotationProcessorPaths>
                <path>
                  <groupId>io.vertx</groupId>
                  <artifactId>vertx-codegen-processor</artifactId>
                  <version>${vertx.version}</version>
                </path>
                <path>
                  <groupId>io.vertx</groupId>
                  <artifactId>vertx-rx-java3-gen</artifactId>
                  <version>${vertx.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </execution>
          <execution>
            <id>default-compile</id>
            <configuration>
              <proc>none</proc>
              <compilerArgs combine.children="append">
                <!-- Replaces Maven's class path, to put the oldest protobuf first. -->
                <arg>-classpath</arg>
                <arg>${project.build.outputDirectory}${path.separator}${project.build.directory}/oldest/protobuf-java-${protobuf.oldest}.jar${path.separator}${compile.classpath}</arg>
              </compilerArgs>
            </configuration>
          </execution>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <proc>none</proc>
            </configuration>
          </execution>
          <execution>
            <!-- Not bound to a phase: see core-bench in src/test/suites. JMH generates the loops
                 around the benchmarks. -->
            <id>bench</id>
            <configuration>
              <testIncludes>
                <include>**/*Benchmark.java</include>
              </testIncludes>
              <outputDirectory>${bench.classes}</outputDirectory>
              <generatedTestSourcesDirectory>${project.build.directory}/bench-sources</generatedTestSourcesDirectory>
              <annotationProcessorPaths>
                <path>
                  <groupId>org.openjdk.jmh</groupId>
                  <artifactId>jmh-generator-annprocess</artifactId>
                  <version>${jmh.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
        <executions>
          <execution>
            <!-- Not bound to a phase: see core-bench in src/test/suites. -->
            <id>bench</id>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <classpathScope>test</classpathScope>
              <commandlineArgs>-cp %classpath${path.separator}${bench.classes} org.openjdk.jmh.Main ${jmh.args}</commandlineArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <!-- This and the next are for the compiler. -->
            <id>oldest-protobuf</id>
            <phase>process-resources</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/oldest</outputDirectory>
              <artifactItems>
                <artifactItem><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.oldest}</version></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
          <execution>
            <id>compile-classpath</id>
            <phase>process-resources</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <includeScope>compile</includeScope>
              <outputProperty>compile.classpath</outputProperty>
              <outputFile>${project.build.directory}/oldest/classpath.txt</outputFile>
            </configuration>
          </execution>
          <execution>
            <!-- This and the next are for src/test/compile, src/test/run and .ci/lint. -->
            <id>runtime-classpath</id>
            <phase>process-test-resources</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/runtime.classpath</outputFile>
            </configuration>
          </execution>
          <execution>
            <id>test-classpath</id>
            <phase>process-test-resources</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <outputFile>${test.classes}.classpath</outputFile>
              <regenerateFile>true</regenerateFile>
            </configuration>
          </execution>
          <execution>
            <!-- Not bound to a phase: see .ci/lint. -->
            <id>linters</id>
            <configuration>
              <outputDirectory>${project.build.directory}/lint/tools</outputDirectory>
              <artifactItems>
                <artifactItem><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>2.54.0</version><classifier>with-dependencies</classifier></artifactItem>
                <artifactItem><groupId>org.eclipse.jdt</groupId><artifactId>ecj</artifactId><version>3.47.0</version><outputDirectory>${project.build.directory}/lint/eclipse</outputDirectory></artifactItem>
                <artifactItem><groupId>io.github.eisop</groupId><artifactId>dataflow-errorprone</artifactId><version>3.41.0-eisop1</version></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
          <execution>
            <!-- For GuestTest: versions that the BOMs of applications choose. -->
            <id>old-libraries</id>
            <phase>process-test-resources</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <outputDirectory>${project.build.directory}/old-libraries</outputDirectory>
              <artifactItems>
                <artifactItem><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>4.5.27</version></artifactItem>
                <artifactItem><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>5.0.7</version></artifactItem>
                <artifactItem><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>5.2.3</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-transport</artifactId><version>4.1.135.Final</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId><version>4.2.15.Final</version></artifactItem>
                <artifactItem><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>1.7.36</version></artifactItem>
                <artifactItem><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>1.7.36</version></artifactItem>
                <artifactItem><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>1.7.36</version></artifactItem>
                <artifactItem><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>2.0.17</version></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
          <execution>
            <!-- For GuestTest: the oldest versions that docs/compatibility.md allows. -->
            <id>minimum-libraries</id>
            <phase>process-test-resources</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <outputDirectory>${project.build.directory}/old-libraries/minimum</outputDirectory>
              <artifactItems>
                <artifactItem><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>5.0.0</version></artifactItem>
                <artifactItem><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>5.1.0</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-common</artifactId><version>4.2.1.Final</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId><version>4.2.1.Final</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-transport</artifactId><version>4.2.1.Final</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-handler</artifactId><version>4.2.1.Final</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-codec-base</artifactId><version>4.2.1.Final</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId><version>4.2.1.Final</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId><version>4.2.1.Final</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-resolver-dns</artifactId><version>4.2.1.Final</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-common</artifactId><version>4.2.16.Final</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId><version>4.2.16.Final</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-transport</artifactId><version>4.2.16.Final</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-handler</artifactId><version>4.2.16.Final</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-codec-base</artifactId><version>4.2.16.Final</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId><version>4.2.16.Final</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId><version>4.2.16.Final</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-resolver-dns</artifactId><version>4.2.16.Final</version></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>
      <plugin>
        <!-- Maven Central reads the POM without resolving its properties. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.10.2</version>
        <executions>
          <execution>
            <phase>deploy</phase>
            <goals>
              <goal>flatten</goal>
            </goals>
            <configuration>
              <flattenMode>ossrh</flattenMode>
              <pomElements>
                <profiles>remove</profiles>
              </pomElements>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- See profile signed. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-gpg-plugin</artifactId>
        <version>3.2.8</version>
      </plugin>
      <plugin>
        <!-- After the two plugins above. A default execution runs first. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-deploy-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>default-deploy</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>plain</id>
            <goals>
              <goal>deploy</goal>
            </goals>
            <configuration>
              <altDeploymentRepository>${deploy.id}::${deploy.url}</altDeploymentRepository>
            </configuration>
          </execution>
          <execution>
            <id>shaded</id>
            <phase>deploy</phase>
            <goals>
              <goal>deploy-file</goal>
            </goals>
            <configuration>
              <file>${shaded.name}.jar</file>
              <pomFile>${shaded.directory}/pom.xml</pomFile>
              <sources>${shaded.name}-sources.jar</sources>
              <javadoc>${shaded.name}-javadoc.jar</javadoc>
              <files>${shaded.name}-testkit.jar,${testkit.javadoc}</files>
              <classifiers>testkit,testkit-javadoc</classifiers>
              <types>jar,jar</types>
              <url>${deploy.url}</url>
              <repositoryId>${deploy.id}</repositoryId>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-site-plugin</artifactId>
        <version>3.22.0</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <!-- Cluster tests start target/balsa.jar: they run in the integration-test phase, unless
               src/test/run names them. -->
          <excludes>
            <exclude>io/balsa/cluster/**</exclude>
            <exclude>io/balsa/bench/**</exclude>
          </excludes>
          <excludedGroups>${excludedGroups}</excludedGroups>
          <forkCount>${unit.forks}</forkCount>
          <reportsDirectory>${test.reports}</reportsDirectory>
          <!-- The same order on every machine, with the long simulation first. -->
          <runOrder>reversealphabetical</runOrder>
          <argLine>-XX:+EnableDynamicAgentLoading -XX:MarkSweepDeadRatio=0 ${test.jvm} -Xmx${test.heap} -Dtest.fork=${surefire.forkNumber} "-Djava.io.tmpdir=${project.build.directory}/tmp/${surefire.forkNumber}" ${hazelcast.access}</argLine>
          <!-- No test, and no process that it starts, may reach AWS or a metadata address. -->
          <environmentVariables>
            <AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED>
            <AWS_ENDPOINT_URL>http://127.0.0.1:1</AWS_ENDPOINT_URL>
            <AWS_ENDPOINT_URL_S3>http://127.0.0.1:1</AWS_ENDPOINT_URL_S3>
            <AWS_CONFIG_FILE>${project.build.directory}/no-aws-profile</AWS_CONFIG_FILE>
            <AWS_SHARED_CREDENTIALS_FILE>${project.build.directory}/no-aws-profile</AWS_SHARED_CREDENTIALS_FILE>
          </environmentVariables>
          <excludedEnvironmentVariables>${aws.variables}</excludedEnvironmentVariables>
          <systemPropertyVariables>
            <balsa.jar>${test.jar}</balsa.jar>
            <balsa.version>${project.version}</balsa.version>
            <maven.repository>${settings.localRepository}</maven.repository>
            <vertx.logger-delegate-factory-class-name>io.vertx.core.logging.SLF4JLogDelegateFactory</vertx.logger-delegate-factory-class-name>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <includes>
            <include>io/balsa/cluster/**/*Test.java</include>
          </includes>
          <excludedGroups>${excludedGroups}</excludedGroups>
          <forkCount>${cluster.forks}</forkCount>
          <runOrder>reversealphabetical</runOrder>
          <argLine>-XX:+EnableDynamicAgentLoading ${test.jvm} -Xmx1g -Dtest.fork=${surefire.forkNumber} "-Djava.io.tmpdir=${project.build.directory}/tmp/${surefire.forkNumber}"</argLine>
          <classesDirectory>${project.build.outputDirectory}</classesDirectory>
          <!-- No test, and no process that it starts, may reach AWS or a metadata address. -->
          <environmentVariables>
            <AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED>
            <AWS_ENDPOINT_URL>http://127.0.0.1:1</AWS_ENDPOINT_URL>
            <AWS_ENDPOINT_URL_S3>http://127.0.0.1:1</AWS_ENDPOINT_URL_S3>
            <AWS_CONFIG_FILE>${project.build.directory}/no-aws-profile</AWS_CONFIG_FILE>
            <AWS_SHARED_CREDENTIALS_FILE>${project.build.directory}/no-aws-profile</AWS_SHARED_CREDENTIALS_FILE>
          </environmentVariables>
          <excludedEnvironmentVariables>${aws.variables}</excludedEnvironmentVariables>
          <systemPropertyVariables>
            <balsa.jar>${test.jar}</balsa.jar>
            <balsa.version>${project.version}</balsa.version>
            <maven.repository>${settings.localRepository}</maven.repository>
            <vertx.logger-delegate-factory-class-name>io.vertx.core.logging.SLF4JLogDelegateFactory</vertx.logger-delegate-factory-class-name>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.5.1</version>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.balsa</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
        <executions>
          <execution>
            <id>testkit</id>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classifier>testkit</classifier>
              <classesDirectory>${testkit.classes}</classesDirectory>
              <skipIfEmpty>true</skipIfEmpty> <!-- In the profile server. -->
              <archive combine.self="override">
                <addMavenDescriptor>false</addMavenDescriptor>
              </archive>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
        <version>3.5.0</version>
        <executions>
          <execution>
            <phase>install</phase>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
          </execution>
          <execution>
            <!-- The other classes of the shaded jar have other names than their sources. -->
            <id>shaded</id>
            <phase>install</phase>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
            <configuration>
              <includes>${shaded.api}</includes>
              <excludes>**/version.txt</excludes>
              <archive>
                <addMavenDescriptor>false</addMavenDescriptor>
              </archive>
              <outputDirectory>${shaded.directory}</outputDirectory>
              <finalName>balsa-shaded-${project.version}</finalName>
              <attach>false</attach>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The public API, as docs/compatibility.md and ApiTest have it. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <!-- A parameter or result that the first sentence explains gets no tag. -->
          <doclint>all,-missing</doclint>
          <failOnWarnings>true</failOnWarnings>
          <quiet>true</quiet>
          <notimestamp>true</notimestamp>
          <legacyMode>true</legacyMode>
          <detectOfflineLinks>false</detectOfflineLinks>
          <additionalJOptions>-J-XX:+UseSerialGC,-J-XX:TieredStopAtLevel=1</additionalJOptions>
          <use>false</use>
          <additionalDependencies>
            <additionalDependency>
              <!-- For the internal classes, which the public ones import. -->
              <groupId>${project.groupId}</groupId>
              <artifactId>${project.artifactId}</artifactId>
              <version>${project.version}</version>
            </additionalDependency>
          </additionalDependencies>
          <sourceFileIncludes>
            <include>io/balsa/*.java</include>
            <include>io/balsa/client/*.java</include>
            <include>io/balsa/clustering/*.java</include>
            <include>io/balsa/jdk/*.java</include>
            <include>io/balsa/machine/*.java</include>
            <include>io/balsa/micrometer/*.java</include>
            <include>io/balsa/shedlock/*.java</include>
            <include>io/balsa/spring/*.java</include>
            <include>io/balsa/junit5/*.java</include>
            <include>io/balsa/rxjava3/**/*.java</include>
            <include>io/balsa/raft/*.java</include>
            <include>io/balsa/raft/log/*.java</include>
            <include>io/balsa/raft/message/*.java</include>
            <include>io/balsa/raft/tracker/Progress.java</include>
            <include>io/balsa/raft/tracker/ProgressState.java</include>
            <include>io/balsa/raft/tracker/Inflights.java</include>
            <include>io/balsa/data/Bytes.java</include>
            <include>io/balsa/data/MalformedException.java</include>
            <include>io/balsa/wire/MessageCodec.java</include>
          </sourceFileIncludes>
          <sourceFileExcludes>io/balsa/Main.java</sourceFileExcludes>
        </configuration>
        <executions>
          <execution>
            <!-- For mvn javadoc:javadoc, which builds no jar: it reads the internal classes' sources. -->
            <id>default-cli</id>
            <configuration>
              <additionalDependencies combine.self="override"/>
              <additionalOptions>
                <option>-sourcepath '${project.build.sourceDirectory}${path.separator}${project.build.directory}/generated-sources/protobuf'</option>
              </additionalOptions>
            </configuration>
          </execution>
          <execution>
            <id>plain</id>
            <phase>install</phase>
            <goals>
              <goal>jar</goal>
            </goals>
          </execution>
          <execution>
            <id>shaded</id>
            <phase>install</phase>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <sourceFileIncludes combine.self="override">${shaded.api}</sourceFileIncludes>
              <outputDirectory>${shaded.directory}</outputDirectory>
              <jarOutputDirectory>${shaded.directory}</jarOutputDirectory>
              <finalName>balsa-shaded-${project.version}</finalName>
              <attach>false</attach>
            </configuration>
          </execution>
          <execution>
            <id>testkit</id>
            <phase>install</phase>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <sourcepath>${testkit.sources}</sourcepath>
              <sourceFileIncludes combine.self="override">io/balsa/machine/testkit/*.java</sourceFileIncludes>
              <additionalDependencies combine.children="append">
                <additionalDependency>
                  <groupId>${project.groupId}</groupId>
                  <artifactId>${project.artifactId}</artifactId>
                  <version>${project.version}</version>
                  <classifier>testkit</classifier>
                </additionalDependency>
              </additionalDependencies>
              <outputDirectory>${project.build.directory}/testkit-javadoc</outputDirectory>
              <classifier>testkit-javadoc</classifier>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- After the source and Javadoc plugins, which stand above. A default execution runs first. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-install-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>default-install</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>plain</id>
            <goals>
              <goal>install</goal>
            </goals>
          </execution>
          <execution>
            <id>shaded</id>
            <phase>install</phase>
            <goals>
              <goal>install-file</goal>
            </goals>
            <configuration>
              <file>${shaded.name}.jar</file>
              <pomFile>${shaded.directory}/pom.xml</pomFile>
              <sources>${shaded.name}-sources.jar</sources>
              <javadoc>${shaded.name}-javadoc.jar</javadoc>
            </configuration>
          </execution>
          <execution>
            <id>shaded-testkit</id>
            <phase>install</phase>
            <goals>
              <goal>install-file</goal>
            </goals>
            <configuration>
              <file>${shaded.name}-testkit.jar</file>
              <pomFile>${shaded.directory}/pom.xml</pomFile>
              <classifier>testkit</classifier>
            </configuration>
          </execution>
          <execution>
            <id>shaded-testkit-javadoc</id>
            <phase>install</phase>
            <goals>
              <goal>install-file</goal>
            </goals>
            <configuration>
              <file>${testkit.javadoc}</file>
              <pomFile>${shaded.directory}/pom.xml</pomFile>
              <classifier>testkit-javadoc</classifier>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Not bound to a phase. -->
        <groupId>org.pitest</groupId>
        <artifactId>pitest-maven</artifactId>
        <version>1.30.2</version>
        <dependencies>
          <dependency>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-junit5-plugin</artifactId>
            <version>1.2.3</version>
          </dependency>
        </dependencies>
        <configuration>
          <targetClasses>${mutate}</targetClasses>
          <targetTests>
            <param>io.balsa.raft.*</param>
          </targetTests>
          <excludedTestClasses>
            <param>io.balsa.raft.bench.*</param>
            <param>io.balsa.raft.conformance.ConformanceTest</param>
            <param>io.balsa.raft.explore.*</param>
          </excludedTestClasses>
          <!-- Surefire's options name the folder of a fork, which exists only in a run of Surefire. -->
          <parseSurefireArgLine>false</parseSurefireArgLine>
          <jvmArgs>
            <jvmArg>-Xmx1g</jvmArg>
            <!-- The same random tests for every mutant, and in every run. -->
            <jvmArg>-Dseed=1</jvmArg>
          </jvmArgs>
          <threads>2</threads>
          <!-- Long, so that a busy machine does not count as a detected mutant. -->
          <timeoutConstant>10000</timeoutConstant>
          <outputFormats>
            <param>HTML</param>
            <param>XML</param>
          </outputFormats>
          <timestampedReports>false</timestampedReports>
        </configuration>
      </plugin>
      <plugin>
        <!-- Lists the libraries that each jar bundles, with the licences that they declare. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
        <version>2.11.1</version>
        <configuration>
          <includedScopes>compile,runtime</includedScopes>
          <excludedGroups>tools\.jackson\..*</excludedGroups>
          <outputDirectory>${project.build.directory}/licenses</outputDirectory>
          <addOutputDirectoryAsResourceDir>false</addOutputDirectoryAsResourceDir>
          <fileTemplate>${project.basedir}/src/main/licenses/third-party.ftl</fileTemplate>
          <!-- Also after a change of the template. -->
          <force>true</force>
          <!-- Avoids a request to the repositories for each library. -->
          <useRepositoryMissingFiles>false</useRepositoryMissingFiles>
          <failOnMissing>true</failOnMissing>
          <licenseMerges>
            <licenseMerge>Apache-2.0|Apache 2.0|Apache License, Version 2.0|The Apache License, Version 2.0|The Apache Software License, Version 2.0|The Apache Software License, version 2.0</licenseMerge>
            <licenseMerge>EPL-1.0|Eclipse Public License - v 1.0</licenseMerge>
            <licenseMerge>EPL-2.0|Eclipse Public License - v 2.0</licenseMerge>
          </licenseMerges>
        </configuration>
        <executions>
          <execution>
            <id>server</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>add-third-party</goal>
            </goals>
          </execution>
          <execution>
            <!-- The shaded jar takes its classes from the libraries on this list. -->
            <id>shaded</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>add-third-party</goal>
            </goals>
            <configuration>
              <skipAddThirdParty>${libraries.skip}</skipAddThirdParty>
              <thirdPartyFilename>THIRD-PARTY-shaded.txt</thirdPartyFilename>
              <includeOptional>false</includeOptional>
              <!-- The application's SLF4J, the libraries of the RxJava API and the command line, Guava,
                   and annotations. OpenTelemetry is optional, but Maven forgets that when a test needs it. -->
              <excludedArtifacts>slf4j-api|opentelemetry-.*|vertx-rx-.*|rxjava|reactive-streams|picocli|vertx-codegen-.*|guava|failureaccess|listenablefuture|jsr305|jspecify|.*annotations</excludedArtifacts>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <outputFile>${project.build.directory}/balsa.jar</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <excludes>
                  <!-- Jackson 3, which Vert.x brings, but does not need beside Jackson 2. -->
                  <exclude>tools.jackson.*:*</exclude>
                </excludes>
              </artifactSet>
              <extraJars>
                <extraJar>${project.build.directory}/picocli-classes.jar</extraJar>
              </extraJars>
              <filters>
                <filter>
                  <!-- The extra jar has these classes, in a format that an AOT cache accepts. -->
                  <artifact>info.picocli:picocli</artifact>
                  <excludes>
                    <exclude>picocli/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>org.webjars.npm:uplot</artifact>
                  <includes>
                    <include>**/LICENSE</include>
                    <include>**/uPlot.iife.min.js</include>
                    <include>**/uPlot.min.css</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>module-info.class</exclude>
                    <exclude>META-INF/versions/*/module-info.class</exclude>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.DSA</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/DEPENDENCIES</exclude>
                    <exclude>META-INF/maven/**/pom.xml</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/versions/9/OSGI-INF/**</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- The same as that for x86-64. -->
                  <artifact>io.netty:netty-transport-native-epoll:jar:linux-aarch_64</artifact>
                  <excludes>
                    <exclude>META-INF/maven/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- The same files as in our Jackson. -->
                  <artifact>software.amazon.awssdk:third-party-jackson-core</artifact>
                  <excludes>
                    <exclude>META-INF/FastDoubleParser-*</exclude>
                    <exclude>META-INF/Schubfach-LICENSE</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- Files of its copy of Jackson, which have the same names as those of ours. -->
                  <artifact>com.hazelcast:hazelcast</artifact>
                  <excludes>
                    <exclude>META-INF/maven/com.fasterxml.jackson.core/jackson-core/**</exclude>
                    <exclude>META-INF/FastDoubleParser-LICENSE</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheLicenseResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheNoticeResourceTransformer">
                  <projectName>${project.name}</projectName>
                  <encoding>UTF-8</encoding>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/LICENSE</resource>
                  <file>LICENSE</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/THIRD-PARTY.txt</resource>
                  <file>${project.build.directory}/licenses/THIRD-PARTY.txt</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/sbom/balsa.cdx.json</resource>
                  <file>${project.build.directory}/balsa.cdx.json</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <mainClass>io.balsa.Main</mainClass>
                  <manifestEntries>
                    <Multi-Release>true</Multi-Release>
                    <Implementation-Version>${project.version}</Implementation-Version>
                    <!-- For Hazelcast, which otherwise warns at every start. -->
                    <Add-Exports>java.base/jdk.internal.ref</Add-Exports>
                    <!-- For Netty's native library, about which newer JVMs warn otherwise. -->
                    <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                    <Add-Opens>java.base/java.lang java.base/sun.nio.ch java.management/sun.management jdk.management/com.sun.management.internal</Add-Opens>
                  </manifestEntries>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <!-- Tests put their temporary files below target. -->
            <id>test-folder</id>
            <phase>process-test-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <target>
                <mkdir dir="${project.build.directory}/tmp/1"/>
                <mkdir dir="${project.build.directory}/tmp/2"/>
                <mkdir dir="${project.build.directory}/tmp/3"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- The RxJava API can only be generated as a whole, but the execution codegen sees only
                 the sources without a current class, and writes no wrapper whose class exists.
                 So a change to one source outdates them all, as does a change to the generator's
                 version or to the rules of rewrite-generated. -->
            <id>outdate-generated</id>
            <phase>initialize</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <dependset>
                  <srcfileset dir="src/main/java" includes="io/balsa/*.java io/balsa/client/*.java"/>
                  <srcfilelist dir="${project.basedir}" files="pom.xml src/main/build/java/io/balsa/build/RxRewriter.java"/>
                  <targetfileset dir="${project.build.directory}" erroronmissingdir="false" includes="generated-sources/codegen/**/*.java classes/io/balsa/rxjava3/** classes/io/balsa/*.class classes/io/balsa/client/*.class"/>
                </dependset>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- After the execution codegen, which stands above. Redirects the RxJava API to the
                 adapters in io.balsa.client.rx, which pass a disposal on. -->
            <id>rewrite-generated</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <java sourcefile="${project.basedir}/src/main/build/java/io/balsa/build/RxRewriter.java" fork="true" resultproperty="rewrite.status" errorproperty="rewrite.errors">
                  <jvmarg line="-XX:+UseSerialGC -XX:TieredStopAtLevel=1"/>
                  <arg file="${project.build.directory}/generated-sources/codegen/io/balsa/rxjava3"/>
                </java>
                <!-- Unlike failonerror, this shows the reason in a quiet build too. -->
                <fail message="${rewrite.errors}">
                  <condition>
                    <isfailure code="${rewrite.status}"/>
                  </condition>
                </fail>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- After the license plugin, which stands above. -->
            <id>sbom</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <mkdir dir="${project.build.directory}/build-classes"/>
                <javac srcdir="src/main/build/java" destdir="${project.build.directory}/build-classes" classpathref="maven.plugin.classpath" release="${maven.compiler.release}" encoding="UTF-8" includeantruntime="false">
                  <compilerarg line="-proc:none -Xlint:all,-path -Werror"/>
                </javac>
                <!-- For .ci/lint. -->
                <echo file="${project.build.directory}/build-classes.classpath" message="${toString:maven.plugin.classpath}"/>
                <java classname="io.balsa.build.Inventory" classpath="${project.build.directory}/build-classes" classpathref="maven.plugin.classpath" fork="true" failonerror="true">
                  <jvmarg line="-XX:+UseSerialGC -XX:TieredStopAtLevel=1"/>
                  <arg file="${project.build.directory}/balsa.cdx.json"/>
                  <arg value="${project.groupId}"/>
                  <arg value="${project.version}"/>
                  <arg file="${project.build.directory}/licenses/THIRD-PARTY.txt"/>
                </java>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- After the execution sbom, which compiles this program. -->
            <id>picocli</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <java classname="io.balsa.build.OldClassFiles" classpath="${project.build.directory}/build-classes" classpathref="maven.plugin.classpath" fork="true" failonerror="true">
                  <jvmarg line="-XX:+UseSerialGC -XX:TieredStopAtLevel=1"/>
                  <arg file="${info.picocli:picocli:jar}"/>
                  <arg file="${project.build.directory}/picocli-classes.jar"/>
                  <arg value="${project.build.outputTimestamp}"/>
                </java>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- Without the tests on its class path. They are compiled with a copy of their own. -->
            <id>testkit</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${libraries.skip}</skip>
              <target>
                <delete dir="${testkit.classes}"/>
                <mkdir dir="${testkit.classes}"/>
                <javac srcdir="${testkit.sources}" destdir="${testkit.classes}" classpathref="maven.compile.classpath" release="${maven.compiler.release}" encoding="UTF-8" debug="true" createMissingPackageInfoClass="false" includeantruntime="false">
                  <compilerarg line="-proc:none -parameters -XDstringConcat=inline -Xlint:all,-classfile,-path,-serial -Werror"/>
                </javac>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- After the shade plugin, which stands above. -->
            <id>launcher</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy file="src/main/sh/balsa" todir="${project.build.directory}" overwrite="true"/>
                <chmod file="${project.build.directory}/balsa" perm="755"/>
                <copy file="src/main/sh/balsa.cmd" todir="${project.build.directory}" overwrite="true"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>distribution</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${libraries.skip}</skip>
              <target>
                <tar destfile="${project.build.directory}/balsa-${project.version}.tar.gz" compression="gzip">
                  <tarfileset file="${project.build.directory}/balsa" prefix="balsa-${project.version}" filemode="755"/>
                  <tarfileset file="${project.build.directory}/balsa.cmd" prefix="balsa-${project.version}"/>
                  <tarfileset file="${project.build.directory}/balsa.jar" prefix="balsa-${project.version}"/>
                  <tarfileset file="LICENSE" prefix="balsa-${project.version}"/>
                </tar>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>shaded</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${libraries.skip}</skip>
              <target>
                <mkdir dir="${shaded.directory}"/>
                <java classname="io.balsa.build.ShadedJar" classpath="${project.build.directory}/build-classes" classpathref="maven.plugin.classpath" fork="true" failonerror="true">
                  <jvmarg line="-XX:+UseSerialGC -XX:TieredStopAtLevel=1"/>
                  <arg file="${shaded.name}.jar"/>
                  <arg value="${project.version}"/>
                  <arg value="${project.build.outputTimestamp}"/>
                  <arg file="${project.build.directory}/licenses/THIRD-PARTY-shaded.txt"/>
                  <arg file="${project.build.directory}/${project.build.finalName}.jar"/>
                  <arg pathref="maven.runtime.classpath"/>
                  <arg file="${project.build.directory}/${project.build.finalName}-testkit.jar"/>
                  <arg file="${shaded.name}-testkit.jar"/>
                  <arg value="${project.groupId}"/>
                </java>
                <copy file="src/main/build/shaded-pom.xml" tofile="${shaded.directory}/pom.xml" encoding="UTF-8" overwrite="true">
                  <filterchain>
                    <expandproperties/>
                  </filterchain>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
        <dependencies>
          <dependency>
            <!-- For src/main/build/java. -->
            <groupId>org.ow2.asm</groupId>
            <artifactId>asm-commons</artifactId>
            <version>${asm.version}</version>
          </dependency>
          <dependency>
            <!-- Writes the SBOMs. CycloneDX's plugin cannot: Maven skips it in an offline build, and
                 it cannot leave out the libraries that the shaded jar lacks. -->
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-core-java</artifactId>
            <version>${cyclonedx.version}</version>
          </dependency>
        </dependencies>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- Active in Balsa's own build, but not where an application reads this POM. -->
      <id>checkout</id>
      <activation>
        <file>
          <exists>${basedir}/src/main/build</exists>
        </file>
      </activation>
      <dependencies>
        <dependency>
          <!-- For the jars that bundle it. -->
          <groupId>org.springframework.security</groupId>
          <artifactId>spring-security-crypto</artifactId>
          <version>7.2.1</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- All tests, on two processors. Most tests wait more than they compute and run for seconds,
           so the C1 compiler is faster. Named tests run one at a time, without a time limit. -->
      <id>all-tests</id>
      <activation>
        <property>
          <name>!test</name>
        </property>
      </activation>
      <properties>
        <!-- With C1 alone the code cache has 48 MB. A fork can fill that, which turns its JIT off. -->
        <test.jvm>-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m</test.jvm>
        <unit.forks>3</unit.forks>
        <cluster.forks>2</cluster.forks>
        <!-- Seconds until a JVM is killed whose test ignores the interrupt of JUnit's timeout. -->
        <surefire.timeout>3600</surefire.timeout>
        <failsafe.timeout>3600</failsafe.timeout>
      </properties>
    </profile>
    <profile>
      <!-- Vert.x's own tests of a cluster manager, in place of the unit tests. Their jar registers a
           cluster manager and verticle factories, so no other test may have it on its class path. -->
      <id>vertx-tests</id>
      <properties>
        <test.sources>src/test/vertx/java</test.sources>
        <test.roots.skip>true</test.roots.skip>
        <test.classes>${project.build.directory}/vertx-test-classes</test.classes>
      </properties>
      <dependencies>
        <dependency>
          <groupId>io.vertx</groupId>
          <artifactId>vertx-core</artifactId>
          <version>${vertx.version}</version>
          <classifier>tests</classifier>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.vertx</groupId>
          <artifactId>vertx-web</artifactId>
          <version>${vertx.version}</version>
          <classifier>tests</classifier>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.junit.vintage</groupId>
          <artifactId>junit-vintage-engine</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <testResources>
          <testResource>
            <directory>src/test/vertx/resources</directory>
          </testResource>
        </testResources>
      </build>
    </profile>
    <profile>
      <!-- A user's build, with -DskipTests: compiles no tests. -->
      <id>without-tests</id>
      <activation>
        <property>
          <name>skipTests</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
    </profile>
    <profile>
      <!-- The quick start: mvn -Pserver package builds target/balsa and target/balsa.jar alone. -->
      <id>server</id>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <libraries.skip>true</libraries.skip>
      </properties>
    </profile>
    <profile>
      <!-- With -Dgpg.keyname=KEY, mvn deploy signs both artifacts, and insists on the owner's values. -->
      <id>signed</id>
      <activation>
        <property>
          <name>gpg.keyname</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>release</id>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <requireReleaseVersion/>
                    <requireProperty>
                      <property>release.url</property>
                      <regex>https?://.+</regex>
                      <regexMessage>set release.url in pom.xml to the project's home page</regexMessage>
                    </requireProperty>
                    <requireProperty>
                      <property>release.scm</property>
                      <regex>scm:.+</regex>
                      <regexMessage>set release.scm in pom.xml to the repository, as scm:git:URL</regexMessage>
                    </requireProperty>
                    <requireProperty>
                      <property>release.developer</property>
                      <regex>[^&lt;&amp;]+</regex>
                      <regexMessage>set release.developer in pom.xml to a name without &lt; or &amp;</regexMessage>
                    </requireProperty>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-gpg-plugin</artifactId>
            <executions>
              <execution>
                <id>plain</id>
                <phase>deploy</phase>
                <goals>
                  <goal>sign</goal>
                </goals>
              </execution>
              <execution>
                <!-- In place of the unsigned execution below. -->
                <id>shaded</id>
                <phase>deploy</phase>
                <goals>
                  <goal>sign-and-deploy-file</goal>
                </goals>
                <configuration>
                  <file>${shaded.name}.jar</file>
                  <pomFile>${shaded.directory}/pom.xml</pomFile>
                  <sources>${shaded.name}-sources.jar</sources>
                  <javadoc>${shaded.name}-javadoc.jar</javadoc>
                  <files>${shaded.name}-testkit.jar,${testkit.javadoc}</files>
                  <classifiers>testkit,testkit-javadoc</classifiers>
                  <types>jar,jar</types>
                  <url>${deploy.url}</url>
                  <repositoryId>${deploy.id}</repositoryId>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-deploy-plugin</artifactId>
            <executions>
              <execution>
                <id>shaded</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
