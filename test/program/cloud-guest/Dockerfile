# The provisioning software of Debian's cloud images. Nothing starts by itself, and cloud-init reads only local files.
ARG RELEASE
FROM debian:${RELEASE}-slim
ARG RELEASE
RUN printf '#!/bin/sh\nexit 101\n' > /usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d \
 && apt-get update -q \
 && DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends cloud-init waagent openssh-server sudo \
      $([ "$RELEASE" = bookworm ] || echo azure-vm-utils libnss-resolve) \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /etc/ssh/ssh_host_*
RUN printf 'datasource_list: [NoCloud]\nnetwork: {config: disabled}\n' > /etc/cloud/cloud.cfg.d/99-files-only.cfg
COPY provision wait-for-host-key /usr/local/bin/
