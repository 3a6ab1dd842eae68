<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.weir</groupId><artifactId>weir</artifactId><version>0.8.0</version></parent>
  <artifactId>weir-policy-api</artifactId>
  <name>Weir policy API</name>
  <description>The filter context and the registration of policies</description>
  <dependencies>
    <dependency><groupId>io.weir</groupId><artifactId>weir-cluster-config</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- Other modules use its test helpers. -->
      <plugin><artifactId>maven-jar-plugin</artifactId><executions><execution><goals><goal>test-jar</goal></goals></execution></executions></plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>publish</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <doclint>reference</doclint>
              <quiet>true</quiet>
              <!-- Also the types of other modules that plugins use, and the test kit. -->
              <sourcepath>src/main/java:src/test/java:../cluster-config/src/main/java:../protocols/src/main/java</sourcepath>
              <sourceFileIncludes>
                <include>io/weir/policy/api/*.java</include>
                <include>io/weir/policy/api/support/*.java</include>
                <include>io/weir/policy/api/testkit/PolicyTester.java</include>
                <include>io/weir/policy/api/testkit/StubContext.java</include>
                <include>io/weir/policy/api/testkit/TestExchange.java</include>
                <include>io/weir/config/model/Policy.java</include>
                <include>io/weir/config/parse/MappingReader.java</include>
                <include>io/weir/config/parse/PolicyKind.java</include>
                <include>io/weir/config/parse/Syntax.java</include>
                <include>io/weir/config/parse/ValueParsers.java</include>
                <include>io/weir/config/parse/ValueType.java</include>
                <include>io/weir/config/parse/ValueTypes.java</include>
                <include>io/weir/protocol/http/HeaderName.java</include>
                <include>io/weir/protocol/http/Method.java</include>
                <include>io/weir/protocol/http/ParsedResponse.java</include>
                <include>io/weir/protocol/http/Problem.java</include>
                <include>io/weir/protocol/http/RequestHead.java</include>
              </sourceFileIncludes>
              <sourceFileExcludes><exclude>**/*Test.java</exclude></sourceFileExcludes>
              <!-- All other types come from the class path. -->
              <additionalOptions>-sourcepath ${project.basedir}/src/main/java</additionalOptions>
            </configuration>
            <executions><execution><goals><goal>jar</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
