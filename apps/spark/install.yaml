description: Spark, a master, workers and a client for jobs
secrets:
  SPARK_SECRET: generate
connect: |
  Master:       spark://master.spark.marathon.mesos:10707
  Shell:        drover exec spark/client pyspark
  Run a job:    drover exec spark/client -- 'cat > job.py && spark-submit job.py' < job.py
  More workers: drover scale spark/worker 3
