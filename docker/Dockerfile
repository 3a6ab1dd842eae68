# Weir with a Java runtime that has only the modules it uses. Build the distribution first (./weir package), then, from the root:
#   docker build -f docker/Dockerfile -t weir .
FROM debian:trixie-slim AS build

RUN mkdir -p /usr/share/man/man1 && apt-get update \
    && apt-get install -y --no-install-recommends openjdk-25-jdk-headless binutils unzip zip
COPY docker/java-modules /tmp/
# Debian's JDK has its debug symbols in files of their own, which --strip-debug keeps.
RUN jlink --add-modules "$(paste -s -d , /tmp/java-modules)" --strip-debug --exclude-files='**.debuginfo' \
        --no-header-files --no-man-pages --output /opt/java \
    && cp --remove-destination /etc/ssl/certs/java/cacerts /opt/java/lib/security/cacerts \
    && /opt/java/bin/java -Xshare:dump
COPY pom.xml docker/unpack.sh node/target/weir-*.tar.gz /tmp/
RUN sh /tmp/unpack.sh
COPY docker/healthcheck.sh /opt/weir/

FROM debian:trixie-slim

RUN apt-get update && apt-get install -y --no-install-recommends curl libmodsecurity3t64 modsecurity-crs \
    && rm -rf /var/lib/apt/lists/*
COPY --from=build /opt /opt
ENV JAVA_HOME=/opt/java PATH=/opt/weir:/opt/java/bin:$PATH
# The class archives are created now, because the root file system may be read-only later.
# The folders belong to group 0 as well: some platforms run containers as a random user of that group.
RUN weir prepare \
    && useradd --system --uid 10001 --home-dir /var/lib/weir --create-home weir \
    && install -d -o weir -m 0700 /etc/weir/certs \
    && chgrp -R 0 /var/lib/weir /etc/weir \
    && chmod -R g=u /var/lib/weir /etc/weir
USER 10001
WORKDIR /var/lib/weir
VOLUME /var/lib/weir
ENV WEIR_NODE_DATA_DIR=/var/lib/weir
# Data, admin (loopback unless WEIR_ADMIN_ADDRESS is set), cluster.
EXPOSE 8080 8180 7400 7401
# The start includes up to 20 s of warm-up.
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s CMD sh /opt/weir/healthcheck.sh
STOPSIGNAL SIGTERM
# The launcher becomes the JVM (exec), so signals reach the node; it leaves the cluster and ends within its grace.
ENTRYPOINT ["/opt/weir/weir"]
CMD ["node"]
