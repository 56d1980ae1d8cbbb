<?xml version="1.0" encoding="UTF-8"?>
<!-- The libraries of the programs here: see ../compare-jraft.py and ../compare-machines.py. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.balsa</groupId>
  <artifactId>compare-jraft</artifactId>
  <version>1</version>

  <dependencies>
    <dependency>
      <groupId>com.alipay.sofa</groupId>
      <artifactId>jraft-core</artifactId>
      <version>1.4.1</version>
    </dependency>
  </dependencies>
</project>
