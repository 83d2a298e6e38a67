import { join } from "node:path";
import { shellWord } from "../../operations/ssh/shell";
import { cloudFacts, cloudNames } from "../../stacks/clouds";
import { topLevelKeys } from "../../stacks/file/keys";
import { backendDir, pulumiHome, root } from "../host/paths";
import { backendUrl } from "../pulumi/pulumi-env";

/** Lines of a shell's `case` that give the plugin of each cloud which has one of its own. */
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
 * The script that is `pulumi` in a user's shell. Of an environment without a stack Pulumi says only that there is none;
 * this says before what makes one, and for `up` what installs its cloud's plugin. Then it is the CLI.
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
        echo "There is no cluster $name yet: 'npm run up -- $name' makes it, with all that it needs." >&2
      elif [ "$1" = up ] && ! ls -d "$plugins/resource-$plugin-v"* >/dev/null 2>&1; then
        echo "Pulumi's plugin $plugin is not installed: 'npm run up -- $name' installs it, and brings $name up." >&2
      fi
    done
  esac
fi
${strayKeyCheck(cli)}
exec ${shellWord(cli)} "$@"
`;
}
