description: Drover's rules and one more
runtime: nodejs
