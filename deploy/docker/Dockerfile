# docker build --pull -f deploy/docker/Dockerfile -t balsa:0.13.0 .
FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /build
COPY pom.xml LICENSE ./
COPY .mvn .mvn
COPY src/main src/main
COPY deploy/docker deploy/docker
RUN --mount=type=cache,target=/root/.m2 mvn -B -ntp -Pserver package \
    && deploy/docker/layout.sh target /layout

# The tag follows the security updates of Java 25. Older ones may miss a container's memory limit on
# Linux 6.12 and later.
FROM eclipse-temurin:25-jre-noble
ARG VERSION=0.13.0
LABEL org.opencontainers.image.title="Balsa" \
      org.opencontainers.image.description="A strongly consistent replicated key-value store" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.licenses="Apache-2.0"
COPY --from=build /layout/opt/balsa /opt/balsa
RUN ln -s /opt/balsa/balsa /usr/local/bin/balsa && balsa archive
COPY --from=build --chown=10001:10001 /layout/var/lib/balsa /var/lib/balsa
# Defaults for one member with clients on this host. For a cluster, see compose.yaml.
ENV BALSA_DATA_DIR=/var/lib/balsa/data \
    BALSA_LISTEN_CLIENT_URLS=http://0.0.0.0:2379 \
    BALSA_ADVERTISE_CLIENT_URLS=http://127.0.0.1:2379
WORKDIR /var/lib/balsa
VOLUME /var/lib/balsa
# Clients, peers, Hazelcast.
EXPOSE 2379 2380 5701
USER 10001:10001
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s --retries=3 \
    CMD ["/opt/balsa/probe.sh", "2379", "/livez"]
# The other 40% of the memory is off-heap: buffers and threads. A value larger than half a G1 region takes
# whole regions, up to twice its size. Options in JAVA_OPTS or JDK_JAVA_OPTIONS override these.
ENV DEFAULT_JAVA_OPTS="-XX:MaxRAMPercentage=60 -XX:G1HeapRegionSize=16m -XX:+ExitOnOutOfMemoryError"
ENTRYPOINT ["/opt/balsa/balsa"]
CMD ["server"]
