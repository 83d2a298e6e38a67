name: drover
description: Mesos clusters, provisioned by Drover
runtime:
  name: nodejs
  options:
    # tsx starts much faster than the SDK's own compiler. `npm run check` checks the types.
    typescript: false
    # The program is too short to gain from V8's optimizing compiler and GC threads, which take CPU time from the engine.
    # With the default heap sizes, collecting garbage takes a fifth of its time.
    # quick-start.ts patches the SDK for speed, and can be removed. See docs/design/tooling.md.
    nodeargs: "--min-semi-space-size=8 --initial-old-space-size=256 --no-opt --single-threaded-gc --require tsx/cjs --require @drover/lib/pulumi/quick-start.ts"
main: index.ts
stackConfigDir: stacks
plugins:
  providers:
    - name: drover
      path: .drover/provider
