import { exitWithEngine } from "@drover/lib/pulumi/exit-with-engine";
import { speedUpStructs } from "@drover/lib/pulumi/fast-structs";
import { Struct, Value } from "google-protobuf/google/protobuf/struct_pb";
import { startPlugin } from "./server/rpc";

/** Pulumi passes its engine's address as an argument, and reads the plugin's gRPC port from stdout. */
async function main(engineAddress: string | undefined): Promise<void> {
  speedUpStructs({ Struct, Value });
  exitWithEngine();
  const plugin = await startPlugin(engineAddress);
  const shutDown = () => {
    plugin.stop();
    process.exit();
  };
  process.once("SIGINT", shutDown).once("SIGTERM", shutDown);
  process.stdout.write(`${plugin.port}\n`);
}

main(process.argv[2]).catch((error: Error) => {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
});
