const HOST_NAME = /^(?=.{1,253}$)[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)*$/;

/** Validates and lower-cases a DNS name. @throws Error if it is invalid */
export function parseHostName(text: string): string {
  const name = text.trim().toLowerCase();
  if (!HOST_NAME.test(name)) {
    throw new Error(
      `'${text}' is not a valid host name: use labels of up to 63 letters, digits and '-', joined by dots`,
    );
  }
  return name;
}
