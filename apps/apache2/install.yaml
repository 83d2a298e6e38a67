description: A web farm with its sites on the shared volume
