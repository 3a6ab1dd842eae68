<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.weir</groupId><artifactId>weir</artifactId><version>0.5.0</version></parent>
  <artifactId>weir-policies</artifactId>
  <name>Weir policies</name>
  <packaging>pom</packaging>
  <description>Optional policies. They depend on the policy API, and the node finds them at run time</description>
  <modules>
    <module>cache</module>
    <module>graphql</module>
    <module>grpc</module>
    <module>request-id</module>
    <module>transform</module>
    <module>validate</module>
  </modules>
  <dependencies>
    <dependency><groupId>io.weir</groupId><artifactId>weir-policy-api</artifactId><version>${project.version}</version></dependency>
  </dependencies>
  <profiles>
    <profile>
      <!-- A build that compiles no tests has no test jars. -->
      <id>test-helpers</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.weir</groupId><artifactId>weir-policy-api</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
