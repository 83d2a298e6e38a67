import { join } from "node:path";
import { shellWord } from "@drover/lib/ssh/shell";
import { cloudFacts, cloudNames } from "../../stacks/clouds";
import { topLevelKeys } from "../../stacks/file/keys";
import { backendDir, pulumiHome, root } from "../host/paths";
import { backendUrl } from "../pulumi/pulumi-env";

/** Branches of a shell `case` that map each cloud to its plugin. */
const cloudPlugins = cloudNames.flatMap((cloud) => {
  const { plugin } = cloudFacts({ cloud });
  return plugin ? [`        ${cloud}) plugin=${plugin.name} ;;\n`] : [];
});

/**
 * Whenever Pulumi saves a stack's file, it erases the top-level keys that it does not know. A setting that has only lost
 * its indentation would be gone before the program could reject it, so these commands stop while the file has one.
 */
function strayKeyCheck(cli: string): string {
  return `case $1 in config | stack | up | update | preview | refresh | destroy | import | watch)
  for file in "$stacks"/Pulumi.*.yaml; do
    stray=$(grep -snE '^"?[A-Za-z]' "$file" | grep -vE '^[0-9]+:"?(${topLevelKeys.join("|")})"? *:' | head -n 1)
    [ -n "$stray" ] || continue
    name=\${file##*/Pulumi.}
    name=\${name%.yaml}
    case " $* " in
      *[\\ =/]"$name "*) ;;
      *" -s "* | *" --stack"[\\ =]* | " stack "*) continue ;;
      *) [ "$(${shellWord(cli)} stack --show-name --non-interactive 2>/dev/null)" = "$name" ] || continue ;;
    esac
    echo "error: stacks/Pulumi.$name.yaml, line \${stray%%:*}: this key is outside config:, where Pulumi ignores or erases it; indent it under config:" >&2
    exit 1
  done
esac`;
}

/**
 * The `pulumi` wrapper for a user's shell. Pulumi's errors about a missing stack or plugin do not name the `drover`
 * command that fixes them, so the wrapper prints it before it runs the CLI.
 */
export function pulumiLauncher(cli: string): string {
  return `#!/bin/sh
stacks=${shellWord(join(root, "stacks"))}
states=${shellWord(join(backendDir, ".pulumi", "stacks", "drover"))}
plugins=${shellWord(join(pulumiHome, "plugins"))}
if [ "$PULUMI_BACKEND_URL" = ${shellWord(backendUrl)} ]; then
  case $1 in up | preview | refresh | destroy)
    for word; do
      name=\${word#--stack=}
      file=$stacks/Pulumi.$name.yaml
      [ -e "$file" ] || continue
      plugin=docker
      case $(sed -n 's/^ *drover:cloud: *//p' "$file") in
${cloudPlugins.join("")}      esac
      if [ ! -e "$states/$name.json" ]; then
        echo "There is no cluster $name yet: 'drover up $name' creates it." >&2
      elif [ "$1" = up ] && ! ls -d "$plugins/resource-$plugin-v"* >/dev/null 2>&1; then
        echo "Pulumi's plugin $plugin is not installed: 'drover setup --for $name' installs it." >&2
      fi
    done
  esac
fi
${strayKeyCheck(cli)}
exec ${shellWord(cli)} "$@"
`;
}
