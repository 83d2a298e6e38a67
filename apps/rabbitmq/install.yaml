description: RabbitMQ on a block volume
connect: |
  Address: amqp://rabbitmq.marathon.mesos:10672
  Login:   drover exec rabbitmq printenv RABBITMQ_DEFAULT_USER RABBITMQ_DEFAULT_PASS
