/**
 * A file for `docker run --env-file`: one literal KEY=value per line. The format has no quoting.
 * @throws Error if a name is invalid or a value contains a line break
 */
export function renderEnvFile(variables: Readonly<Record<string, string>>): string {
  return Object.entries(variables)
    .map(([name, value]) => {
      if (!/^[A-Za-z_][A-Za-z0-9_]*$/.test(name))
        throw new Error(`${JSON.stringify(name)} is not a valid variable name`);
      if (/[\r\n]/.test(value)) throw new Error(`the value of ${name} has a line break, which an env file cannot hold`);
      return `${name}=${value}\n`;
    })
    .join("");
}
