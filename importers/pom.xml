<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.weir</groupId><artifactId>weir</artifactId><version>0.8.0</version></parent>
  <artifactId>weir-importers</artifactId>
  <name>Weir importers</name>
  <description>Converts nginx, HAProxy, Kong and OpenAPI files. Only weir import loads it</description>
  <dependencies>
    <dependency><groupId>io.weir</groupId><artifactId>weir-cluster-config</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></dependency>
  </dependencies>
  <profiles>
    <profile>
      <!-- The tests run the result in a gateway with these features. A build that compiles no tests has no test jars. -->
      <id>test-helpers</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-policy-api</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-core-runtime</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-core-log</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-core-cluster</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-core-control</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-core-proxy</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-core-proxy</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-auth</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-auth</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-limits</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-limits</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-http</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-http</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-upstreams</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-upstreams</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-certificates</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-certificates</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-cache</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-cache</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-geo</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-geo</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-waf</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-waf</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-request-id</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-request-id</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-transform</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-transform</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-validate</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-validate</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-grpc</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-grpc</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-models</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-feature-models</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
