# Retags a local image for an environment's registry.
ARG IMAGE
FROM ${IMAGE}
