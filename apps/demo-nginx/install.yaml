description: One page served by two tasks
images:
  nginx:latest: demo-nginx
