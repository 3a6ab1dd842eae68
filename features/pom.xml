<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.weir</groupId><artifactId>weir</artifactId><version>0.8.0</version></parent>
  <artifactId>weir-features</artifactId>
  <name>Weir features</name>
  <packaging>pom</packaging>
  <description>What a gateway could do without. The list in node registers them</description>
  <modules>
    <module>auth</module>
    <module>bans</module>
    <module>cache</module>
    <module>certificates</module>
    <module>geo</module>
    <module>graphql</module>
    <module>grpc</module>
    <module>http</module>
    <module>limits</module>
    <module>models</module>
    <module>portal</module>
    <module>request-id</module>
    <module>telemetry</module>
    <module>transform</module>
    <module>upstreams</module>
    <module>validate</module>
    <module>waf</module>
  </modules>
  <dependencies>
    <dependency><groupId>io.weir</groupId><artifactId>weir-policy-api</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- Other modules use their test helpers. -->
      <plugin><artifactId>maven-jar-plugin</artifactId><executions><execution><goals><goal>test-jar</goal></goals></execution></executions></plugin>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>direction</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>Only the tests of a feature may use the proxy. See docs/dev/architecture.md.</message>
                  <excludes>
                    <exclude>io.weir:weir-core-proxy:*:*:compile</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- A build that compiles no tests has no test jars. -->
      <id>test-helpers</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.weir</groupId><artifactId>weir-policy-api</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-core-runtime</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-core-proxy</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-core-proxy</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
