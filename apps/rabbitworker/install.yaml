description: Workers that pass events from rabbitmq to mywebservice
requires: [rabbitmq, mywebservice]
settings:
  # With internal authentication, tasks cannot query Marathon.
  SERVICE_URL: http://mywebservice.marathon.mesos:10666
connect: |
  Send events: drover exec rabbitworker load 100
