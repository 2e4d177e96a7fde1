# Contains only the binary, its shared libraries, root certificates and time zones. The adjacent
# `build` script creates rootfs.
FROM scratch
COPY --chown=10001:10001 rootfs/ /
USER 10001:10001
WORKDIR /data
VOLUME /data
EXPOSE 7800
STOPSIGNAL SIGTERM
ENTRYPOINT ["/bin/watchfire"]
CMD ["--help"]
