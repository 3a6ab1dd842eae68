<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.weir</groupId><artifactId>weir</artifactId><version>0.8.0</version></parent>
  <artifactId>weir-core</artifactId>
  <name>Weir core</name>
  <packaging>pom</packaging>
  <description>What every gateway has. It imports no feature</description>
  <modules>
    <module>runtime</module>
    <module>proxy</module>
    <module>log</module>
    <module>cluster</module>
    <module>control</module>
  </modules>
  <properties>
    <!-- A group that a module must not use. -->
    <weir.banned.library>none</weir.banned.library>
  </properties>
  <dependencies>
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
                  <message>The core uses no feature, and the runtime, the proxy and the log use no Pekko. See docs/dev/architecture.md.</message>
                  <excludes>
                    <exclude>io.weir:weir-feature-*</exclude>
                    <exclude>${weir.banned.library}</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
