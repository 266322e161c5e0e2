# Debian's servers, with the user and the folders of their makers' images, for a test that pulls nothing.
FROM localhost/base AS servers
RUN apt-get update && apt-get download prometheus prometheus-alertmanager \
  && for package in *.deb; do dpkg-deb --fsys-tarfile "$package" | tar --extract --keep-directory-symlink; done \
  && install -d -o nobody /prometheus /alertmanager
USER nobody

FROM servers AS prometheus
ENTRYPOINT ["prometheus"]

FROM servers AS alertmanager
ENTRYPOINT ["prometheus-alertmanager"]
