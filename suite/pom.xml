<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.weir</groupId><artifactId>weir</artifactId><version>0.8.0</version></parent>
  <artifactId>weir-suite</artifactId>
  <name>Weir test suite</name>
  <description>Runs the tests of the other modules for ./weir test. It is in no distribution</description>
  <properties><jar.skipIfEmpty>true</jar.skipIfEmpty></properties>
  <dependencies>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
  </dependencies>
  <profiles>
    <profile>
      <!-- They become the class path of LintingCompiler.java. -->
      <id>lint</id>
      <dependencies>
        <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version><scope>provided</scope></dependency>
        <dependency><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version><scope>provided</scope></dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- For ./weir test with mutations. -->
      <id>mutate</id>
      <dependencies>
        <dependency><groupId>org.pitest</groupId><artifactId>pitest-command-line</artifactId><version>${pitest.version}</version><scope>provided</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
