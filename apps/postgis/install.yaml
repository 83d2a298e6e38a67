description: PostgreSQL with PostGIS, on a block volume
images:
  postgis:15-3.3: postgis
secrets:
  POSTGRES_PASSWORD: generate
connect: |
  Address:  postgis.marathon.mesos:10432, user postgres
  Password: drover exec postgis printenv POSTGRES_PASSWORD
