<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.weir</groupId>
  <artifactId>weir</artifactId>
  <version>0.6.0</version>
  <packaging>pom</packaging>
  <name>Weir</name>
  <description>A clustered API gateway and L7 load balancer</description>

  <modules>
    <module>protocols</module>
    <module>cluster-config</module>
    <module>policy-api</module>
    <module>core</module>
    <module>features</module>
    <module>cli</module>
    <module>kubernetes</module>
    <module>importers</module>
    <module>node</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-01T00:00:00Z</project.build.outputTimestamp>
    <scala.version>2.13.18</scala.version>
    <scala.binary>2.13</scala.binary>
    <pekko.version>1.7.0</pekko.version>
    <pekko-http.version>1.3.0</pekko-http.version>
    <pekko-management.version>1.1.1</pekko-management.version>
    <netty.version>4.2.21.Final</netty.version>
    <jackson.version>2.21.6</jackson.version>
    <kamon.version>2.7.7</kamon.version>
    <logback.version>1.5.18</logback.version>
    <slf4j.version>2.0.17</slf4j.version>
    <picocli.version>4.7.7</picocli.version>
    <tcnative.version>2.0.85.Final</tcnative.version>
    <brotli4j.version>1.23.0</brotli4j.version>
    <protobuf.version>4.33.4</protobuf.version>
    <bouncycastle.version>1.84</bouncycastle.version>
    <junit.version>5.13.4</junit.version>
    <archunit.version>1.4.1</archunit.version>
    <scalatest.version>3.2.20</scalatest.version>
    <scalatest-junit.version>3.2.19.0</scalatest-junit.version>
    <jazzer.version>0.30.0</jazzer.version>
    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.14.2</nullaway.version>
    <!-- Checks for libraries that Weir does not use, such as Android, Guava, Guice and JUnit 4. They would take a fifth of the time. -->
    <weir.lint.foreign>-Xep:ASTHelpersSuggestions:OFF -Xep:AndroidInjectionBeforeSuper:OFF -Xep:AssistedInjectAndInjectOnSameConstructor:OFF -Xep:AutoValueBoxedValues:OFF -Xep:AutoValueBuilderDefaultsInConstructor:OFF -Xep:AutoValueConstructorOrderChecker:OFF -Xep:AutoValueFinalMethods:OFF -Xep:AutoValueImmutableFields:OFF -Xep:AutoValueSubclassLeaked:OFF -Xep:BugPatternNaming:OFF -Xep:BundleDeserializationCast:OFF -Xep:ChainedAssertionLosesContext:OFF -Xep:CloseableProvides:OFF -Xep:CompileTimeConstant:OFF -Xep:DaggerProvidesNull:OFF -Xep:DirectInvocationOnMock:OFF -Xep:DoNotClaimAnnotations:OFF -Xep:DoNotMock:OFF -Xep:DoNotMockAutoValue:OFF -Xep:EmptySetMultibindingContributions:OFF -Xep:ExpensiveLenientFormatString:OFF -Xep:ExtendingJUnitAssert:OFF -Xep:FloatingPointAssertionWithinEpsilon:OFF -Xep:FloggerArgumentToString:OFF -Xep:FloggerFormatString:OFF -Xep:FloggerLogString:OFF -Xep:FloggerLogVarargs:OFF -Xep:FloggerPerWithoutRateLimit:OFF -Xep:FloggerSplitLogStatement:OFF -Xep:FloggerStringConcatenation:OFF -Xep:ForOverride:OFF -Xep:FragmentInjection:OFF -Xep:FragmentNotInstantiable:OFF -Xep:FutureTransformAsync:OFF -Xep:FuturesGetCheckedIllegalExceptionType:OFF -Xep:FuzzyEqualsShouldNotBeUsedInEqualsMethod:OFF -Xep:GuiceAssistedInjectScoping:OFF -Xep:GuiceAssistedParameters:OFF -Xep:GuiceInjectOnFinalField:OFF -Xep:GuiceNestedCombine:OFF -Xep:ICCProfileGetInstance:OFF -Xep:InjectInvalidTargetingOnScopingAnnotation:OFF -Xep:InjectMoreThanOneScopeAnnotationOnClass:OFF -Xep:InjectOnConstructorOfAbstractClass:OFF -Xep:InjectOnMemberAndConstructor:OFF -Xep:InjectScopeAnnotationOnInterfaceOrAbstractClass:OFF -Xep:InjectedConstructorAnnotations:OFF -Xep:InlineMeInliner:OFF -Xep:InlineMeSuggester:OFF -Xep:InlineMeValidator:OFF -Xep:IsLoggableTagLength:OFF -Xep:JUnit3FloatingPointComparisonWithoutDelta:OFF -Xep:JUnit3TestNotRun:OFF -Xep:JUnit4ClassAnnotationNonStatic:OFF -Xep:JUnit4ClassUsedInJUnit3:OFF -Xep:JUnit4EmptyMethods:OFF -Xep:JUnit4SetUpNotRun:OFF -Xep:JUnit4TearDownNotRun:OFF -Xep:JUnit4TestNotRun:OFF -Xep:JUnit4TestsNotRunWithinEnclosed:OFF -Xep:JUnitAmbiguousTestClass:OFF -Xep:JUnitParameterMethodNotFound:OFF -Xep:JavaxInjectOnAbstractMethod:OFF -Xep:JavaxInjectOnFinalField:OFF -Xep:JodaConstructors:OFF -Xep:JodaDateTimeConstants:OFF -Xep:JodaDurationWithMillis:OFF -Xep:JodaInstantWithMillis:OFF -Xep:JodaNewPeriod:OFF -Xep:JodaPlusMinusLong:OFF -Xep:JodaTimeConverterManager:OFF -Xep:JodaToSelf:OFF -Xep:JodaWithDurationAddedLong:OFF -Xep:LenientFormatStringValidation:OFF -Xep:LiteByteStringUtf8:OFF -Xep:LiteEnumValueOf:OFF -Xep:LiteProtoToString:OFF -Xep:MemoizeConstantVisitorStateLookups:OFF -Xep:MisformattedTestData:OFF -Xep:MislabeledAndroidString:OFF -Xep:MisplacedScopeAnnotations:OFF -Xep:MissingRefasterAnnotation:OFF -Xep:MissingTestCall:OFF -Xep:MockIllegalThrows:OFF -Xep:MockNotUsedInProduction:OFF -Xep:MockitoUsage:OFF -Xep:MoreThanOneInjectableConstructor:OFF -Xep:MultimapKeys:OFF -Xep:NonFinalCompileTimeConstant:OFF -Xep:OutlineNone:OFF -Xep:OverlappingQualifierAndScopeAnnotation:OFF -Xep:OverridesGuiceInjectableMethod:OFF -Xep:OverridesJavaxInjectableMethod:OFF -Xep:ParcelableCreator:OFF -Xep:PreconditionsCheckNotNullRepeated:OFF -Xep:PreconditionsInvalidPlaceholder:OFF -Xep:PreferInstanceofOverGetKind:OFF -Xep:PrivateSecurityContractProtoAccess:OFF -Xep:ProvidesMethodOutsideOfModule:OFF -Xep:QualifierOrScopeOnInjectMethod:OFF -Xep:RectIntersectReturnValueIgnored:OFF -Xep:RobolectricShadowDirectlyOn:OFF -Xep:RuleNotRun:OFF -Xep:RxReturnValueIgnored:OFF -Xep:ShouldHaveEvenArgs:OFF -Xep:StaticMockMember:OFF -Xep:SwigMemoryLeak:OFF -Xep:TestParametersNotInitialized:OFF -Xep:ThreadBuilderNameWithPlaceholder:OFF -Xep:ThrowIfUncheckedKnownChecked:OFF -Xep:ThrowIfUncheckedKnownUnchecked:OFF -Xep:TreeToString:OFF -Xep:TruthAssertExpected:OFF -Xep:TruthConstantAsserts:OFF -Xep:TruthGetOrDefault:OFF -Xep:TruthIncompatibleType:OFF -Xep:TypeEquals:OFF -Xep:UnnecessaryCopy:OFF -Xep:UnnecessaryMethodInvocationMatcher:OFF -Xep:UseBinds:OFF -Xep:WakelockReleasedDangerously:OFF -Xep:WithSignatureDiscouraged:OFF</weir.lint.foreign>
    <argLine/>
    <aws.version>2.61.5</aws.version>
    <weir.test.tmp>${java.io.tmpdir}</weir.test.tmp>
    <weir.long>false</weir.long>
    <!-- The optimizing compiler costs more than it gains in a short run. -->
    <weir.test.jit>1</weir.test.jit>
    <weir.test.timeout>10m</weir.test.timeout>
    <weir.specs.phase>process-test-resources</weir.specs.phase>
    <weir.faults.phase>test</weir.faults.phase>
    <rocksdb.version>11.8.1</rocksdb.version>
    <!-- LMDB and the io_uring/epoll transports reach into java.nio; the launcher passes the same flags. -->
    <weir.jvm.opens>--add-opens=java.base/java.nio=ALL-UNNAMED --add-opens=java.base/sun.nio.ch=ALL-UNNAMED --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED</weir.jvm.opens>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-bom_${scala.binary}</artifactId><version>${pekko.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-http-bom_${scala.binary}</artifactId><version>${pekko-http.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-bom</artifactId><version>1.68.0</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.scala-lang</groupId><artifactId>scala-library</artifactId><version>${scala.version}</version></dependency>
      <dependency><groupId>org.scala-lang</groupId><artifactId>scala-reflect</artifactId><version>${scala.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>1.0.0</version></dependency>
      <dependency><groupId>com.typesafe</groupId><artifactId>config</artifactId><version>1.4.5</version></dependency>
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>2.5</version></dependency>
      <dependency><groupId>io.github.java-diff-utils</groupId><artifactId>java-diff-utils</artifactId><version>4.16</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>org.lmdbjava</groupId><artifactId>lmdbjava</artifactId><version>0.9.3</version></dependency>
      <dependency><groupId>com.datadoghq</groupId><artifactId>sketches-java</artifactId><version>0.8.3</version></dependency>
      <!-- Only the scripts in these five are used. DashboardFiles has the versions of the first four in its paths. -->
      <dependency><groupId>org.mvnpm</groupId><artifactId>htm</artifactId><version>3.1.1</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>preact</artifactId><version>10.26.9</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>codemirror</artifactId><version>5.65.21</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>1.6.30</version></dependency>
      <!-- Only its script is used. -->
      <dependency><groupId>com.scalar.maven</groupId><artifactId>scalar-core</artifactId><version>0.5.55</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      <dependency><groupId>com.deque.html.axe-core</groupId><artifactId>selenium</artifactId><version>4.10.1</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      <!-- Version 8 needs Jackson 3. -->
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-jdk</artifactId><version>7.9.0</version></dependency>
      <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId><version>1.22.1</version></dependency>
      <dependency><groupId>dnsjava</groupId><artifactId>dnsjava</artifactId><version>3.6.3</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.scalatest</groupId><artifactId>scalatest_${scala.binary}</artifactId><version>${scalatest.version}</version></dependency>
      <dependency><groupId>co.helmethair</groupId><artifactId>scalatest-junit-runner</artifactId><version>0.2.0</version></dependency>
      <dependency><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><version>0.23.1</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>3.27.6</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcutil-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>software.amazon.cryptools</groupId><artifactId>AmazonCorrettoCryptoProvider</artifactId><version>2.5.0</version><classifier>linux-x86_64</classifier></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>10.9.1</version></dependency>
      <!-- lmdbjava brings ASM, in the version of its other parts. -->
      <dependency>
        <groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId><version>11.39.1</version>
        <exclusions><exclusion><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>http-auth-aws</artifactId><version>${aws.version}</version></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>auth</artifactId><version>${aws.version}</version></dependency>
      <!-- The roles of pods need STS, and that needs one HTTP client. This is the smallest. -->
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${aws.version}</version></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        </exclusions></dependency>
      <dependency><groupId>org.shredzone.acme4j</groupId><artifactId>acme4j-client</artifactId><version>3.5.1</version></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>${errorprone.version}</version></dependency>
      <!-- The version of dev.cel. gRPC, which only tests use, would replace it with the one for Android. -->
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>33.4.8-jre</version></dependency>
      <dependency><groupId>dev.cel</groupId><artifactId>cel</artifactId><version>0.11.0</version>
        <exclusions>
          <exclusion><groupId>com.google.code.findbugs</groupId><artifactId>annotations</artifactId></exclusion>
        </exclusions></dependency>
      <dependency><groupId>com.dashjoin</groupId><artifactId>jsonata</artifactId><version>0.9.10</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId><version>2.63.2</version></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId><version>1.76.0</version></dependency>
      <dependency><groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId><version>1.8.0-alpha</version></dependency>
      <dependency>
        <groupId>io.envoyproxy.controlplane</groupId><artifactId>api</artifactId><version>1.0.49</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId><version>1.76.0</version></dependency>
      <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>2.0.7</version>
        <!-- Schemas in YAML are read by the gateway's own reader. -->
        <exclusions><exclusion><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></exclusion></exclusions></dependency>
      <dependency><groupId>com.github.victools</groupId><artifactId>jsonschema-generator</artifactId><version>4.38.0</version></dependency>
      <dependency><groupId>com.fasterxml.woodstox</groupId><artifactId>woodstox-core</artifactId><version>7.1.1</version></dependency>
      <dependency><groupId>org.msgpack</groupId><artifactId>msgpack-core</artifactId><version>0.9.10</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>1.5.7-25</version></dependency>
      <dependency><groupId>com.aayushatharva.brotli4j</groupId><artifactId>brotli4j</artifactId><version>${brotli4j.version}</version></dependency>
      <dependency><groupId>com.aayushatharva.brotli4j</groupId><artifactId>native-linux-x86_64</artifactId><version>${brotli4j.version}</version></dependency>
      <dependency><groupId>com.aayushatharva.brotli4j</groupId><artifactId>native-linux-aarch64</artifactId><version>${brotli4j.version}</version></dependency>
      <dependency><groupId>com.aayushatharva.brotli4j</groupId><artifactId>native-osx-aarch64</artifactId><version>${brotli4j.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>1.8</version></dependency>
      <dependency><groupId>org.eclipse.angus</groupId><artifactId>angus-mail</artifactId><version>2.0.5</version></dependency>
      <dependency><groupId>com.github.davidmoten</groupId><artifactId>subethasmtp</artifactId><version>7.2.2</version></dependency>
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>3.2.3</version></dependency>
      <dependency><groupId>com.maxmind.db</groupId><artifactId>maxmind-db</artifactId><version>4.2.0</version></dependency>
      <dependency><groupId>com.github.jnr</groupId><artifactId>jnr-ffi</artifactId><version>2.2.18</version></dependency>
      <dependency><groupId>com.graphql-java</groupId><artifactId>graphql-java</artifactId><version>25.0</version></dependency>
      <dependency><groupId>io.microraft</groupId><artifactId>microraft</artifactId><version>0.9</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.4.1</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin><artifactId>maven-assembly-plugin</artifactId><version>3.7.1</version></plugin>
        <plugin><groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.3</version></plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId><version>3.4.2</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.14.1</version>
          <configuration>
            <release>17</release>
            <parameters>true</parameters>
            <fork>false</fork>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <!-- classfile: acme4j's classes name annotations that they come without -->
              <arg>-Xlint:all,-processing,-serial,-options,-classfile</arg>
              <arg>-Werror</arg>
              <!-- Otherwise each shape of concatenation generates classes at its first use, which slows a node's start. -->
              <arg>-XDstringConcat=inline</arg>
              <arg>-XDcompilePolicy=simple</arg>
              <arg>--should-stop=ifError=FLOW</arg>
              <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=false -Xep:MissingSummary:OFF -Xep:NarrowingCompoundAssignment:OFF -Xep:StringSplitter:OFF -Xep:AddressSelection:OFF -Xep:LabelledBreakTarget:OFF -Xep:EmptyBlockTag:OFF -Xep:InvalidBlockTag:OFF -Xep:EscapedEntity:OFF -Xep:UnnecessaryParentheses:OFF -Xep:OperatorPrecedence:OFF -Xep:FutureReturnValueIgnored:OFF -Xep:ImmutableEnumChecker:OFF -Xep:ArrayRecordComponent:OFF ${weir.lint.foreign}</arg>
            </compilerArgs>
            <annotationProcessorPaths>
              <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
              <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
            </annotationProcessorPaths>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.5.4</version>
          <configuration>
            <argLine>@{argLine} ${weir.jvm.opens} "-Djava.io.tmpdir=${weir.test.tmp}" -Djdk.tls.rejectClientInitiatedRenegotiation=true -Xms1g -Xmn500m -Xmx1500m -XX:ReservedCodeCacheSize=160m -XX:MetaspaceSize=256m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -XX:+UseSerialGC -XX:TieredStopAtLevel=${weir.test.jit}</argLine>
            <systemPropertyVariables>
              <weir.long>${weir.long}</weir.long>
              <!-- A leak is reported with the place of its allocation; a stack trace for each access is slow. -->
              <io.netty.leakDetection.targetRecords>0</io.netty.leakDetection.targetRecords>
            </systemPropertyVariables>
            <!-- Spreads the tests with processes, so that forks seldom wait for a ClusterSlot. The longest ones come early. -->
            <runOrder>alphabetical</runOrder>
            <trimStackTrace>false</trimStackTrace>
            <!-- Tests in Java, specs in Scala. -->
            <includes><include>**/*Test.class</include><include>**/*Spec.class</include></includes>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <!-- A test that hangs fails by name, with a thread dump in its output. -->
            <properties>
              <configurationParameters>
                junit.jupiter.execution.timeout.default = ${weir.test.timeout}
                junit.jupiter.execution.timeout.threaddump.enabled = true
              </configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.0.0</version>
          <configuration>
            <java>
              <palantirJavaFormat><version>2.75.0</version></palantirJavaFormat>
            </java>
          </configuration>
          <executions><execution><goals><goal>check</goal></goals><phase>verify</phase></execution></executions>
        </plugin>
        <plugin>
          <groupId>org.jacoco</groupId>
          <artifactId>jacoco-maven-plugin</artifactId>
          <version>0.8.13</version>
          <executions>
            <execution><goals><goal>prepare-agent</goal></goals></execution>
            <execution><id>report</id><phase>verify</phase><goals><goal>report</goal></goals></execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>net.alchim31.maven</groupId>
          <artifactId>scala-maven-plugin</artifactId>
          <version>4.9.6</version>
          <configuration>
            <scalaVersion>${scala.version}</scalaVersion>
            <recompileMode>all</recompileMode>
            <!-- Specs use main classes only; parsing the Java tests as well would double the time. -->
            <includes><include>**/*.scala</include></includes>
            <args><arg>-deprecation</arg><arg>-feature</arg><arg>-Xfatal-warnings</arg><arg>-release</arg><arg>17</arg></args>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.6.1</version>
        <executions>
          <execution>
            <id>house-rules</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[17,)</version></requireJavaVersion>
                <requireMavenVersion><version>[3.8,)</version></requireMavenVersion>
                <dependencyConvergence><excludedScopes><scope>test</scope><scope>provided</scope></excludedScopes></dependencyConvergence>
                <banDuplicatePomDependencyVersions/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId></plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>coverage</id>
      <build><plugins><plugin><groupId>org.jacoco</groupId><artifactId>jacoco-maven-plugin</artifactId></plugin></plugins></build>
    </profile>
    <profile>
      <id>long</id>
      <properties>
        <weir.long>true</weir.long>
        <weir.test.jit>4</weir.test.jit>
        <weir.test.timeout>2h</weir.test.timeout>
      </properties>
    </profile>
    <profile>
      <!-- Tests without the linters, which ./weir test runs beside them. It builds into another folder, so that a distribution never has classes that were not linted. -->
      <id>unlinted</id>
      <properties>
        <enforcer.skip>true</enforcer.skip>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
      <build>
        <directory>${project.basedir}/target/unlinted</directory>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration><compilerArgs combine.self="override"><arg>-XDstringConcat=inline</arg></compilerArgs><annotationProcessorPaths combine.self="override"/><proc>none</proc></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Writes no classes or resources, so that ./weir test can run Maven twice at once. -->
      <id>compiled</id>
      <properties><weir.specs.phase>none</weir.specs.phase></properties>
      <build>
        <plugins>
          <plugin><artifactId>maven-resources-plugin</artifactId><configuration><skip>true</skip></configuration></plugin>
          <plugin><artifactId>maven-compiler-plugin</artifactId><configuration><skipMain>true</skipMain><skip>true</skip></configuration></plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The module node overrides it. -->
      <id>only-node</id>
      <properties><skipTests>true</skipTests></properties>
    </profile>
  </profiles>
</project>
