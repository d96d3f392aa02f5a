# One Statehouse node, built from this checkout. The build takes a few minutes, mostly to download Maven dependencies.
#
#   docker build --build-arg GIT_SHA="$(git rev-parse HEAD)" -t statehouse:local .
#   docker run --read-only --tmpfs /tmp -v statehouse:/var/lib/statehouse -e STATEHOUSE_INIT=1 statehouse:local
#
# The base image needs only glibc and bash, because a Java runtime is bundled. The JDK image is used only for the build.
ARG BASE_IMAGE=debian:stable-slim
ARG JDK_IMAGE=eclipse-temurin:25-jdk

FROM ${JDK_IMAGE} AS built
# The commit that `statehousectl version` reports.
ARG GIT_SHA=unknown
COPY . /src
RUN /src/scripts/package --programs /tmp/package \
 && mkdir /opt/statehouse && tar -xzf /tmp/package/statehouse-*.tar.gz -C /opt/statehouse --strip-components=1
# Caches the classes loaded at startup in the image, so that containers start faster.
RUN /opt/statehouse/bin/warm

FROM ${BASE_IMAGE}
LABEL org.opencontainers.image.title="Statehouse" \
      org.opencontainers.image.description="A replicated, transactional, versioned and replayable state engine for agents." \
      org.opencontainers.image.licenses="Apache-2.0"
COPY --from=built /opt/statehouse /opt/statehouse
RUN ln -s /opt/statehouse/bin/statehoused /opt/statehouse/bin/statehousectl /usr/local/bin/ \
 && echo 'statehouse:x:10001:10001::/var/lib/statehouse:/usr/sbin/nologin' >>/etc/passwd \
 && echo 'statehouse:x:10001:' >>/etc/group \
 && mkdir -p -m 0700 /var/lib/statehouse \
 && chown 10001:10001 /var/lib/statehouse
# A numeric id, so that an orchestrator can verify that the user is not root.
USER 10001:10001
# The node sizes itself from the container's memory limit. Without one, STATEHOUSE_DEDICATED gives the heap half of the machine.
ENV STATEHOUSE_DATA_DIR=/var/lib/statehouse \
    STATEHOUSE_DEDICATED=1 \
    LC_ALL=C.UTF-8
VOLUME /var/lib/statehouse
EXPOSE 50051 50061 3030
# Healthy means that the node knows a leader and is serving. statehousectl reads only environment variables: set them for a client
# certificate if one is required, and set STATEHOUSE_ADDRESS if the node's address comes from a flag or a configuration file.
HEALTHCHECK --interval=15s --timeout=10s --start-period=60s --retries=3 CMD ["statehousectl", "health"]
ENTRYPOINT ["statehoused"]
