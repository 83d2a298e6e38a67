/** The limit of OpenStack's user data and Azure's custom data, in base64. */
const limitBytes = 65_535;

/**
 * Encodes user data in base64 for a virtual machine.
 * @throws Error when it exceeds the clouds' limit
 */
export function encodedUserData(text: string): string {
  const encoded = Buffer.from(text).toString("base64");
  if (encoded.length > limitBytes) {
    throw new Error(
      `a machine's user data is ${encoded.length} bytes in base64, but clouds accept only ${limitBytes}; remove files from it`,
    );
  }
  return encoded;
}
