import { expect, it } from "vitest";
import { withoutEncryptionSalt } from "./stack";

const salt = "encryptionsalt: v1:abc\n";

it("removes the encryption salt unless the file has secrets", () => {
  const open = "config:\n  drover:slaves: 2\n";
  expect(withoutEncryptionSalt(salt + open)).toBe(open);
  for (const secret of ["\n    secure: v1:a:b", " {key: {secure: 'v1:a:b'}}"]) {
    const text = `${salt}${open}  drover:certificate:${secret}\n`;
    expect(withoutEncryptionSalt(text)).toBe(text);
  }
});
