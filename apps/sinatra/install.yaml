description: A Ruby web app from a git repository
