import { expect, it } from "vitest";
import { explainRestic } from "./restic";

const location = "s3:example.org/not-found";
const isMissing = (cause: string) =>
  explainRestic("cat", location, `Fatal: ${cause}\nIs there a repository at the following location?\n${location}\n`)
    .isMissingRepository;

it.each([
  "repository does not exist: unable to open config file: <config/> does not exist",
  // restic before 0.17 passes on the storage's own words.
  "unable to open config file: <config/> does not exist",
  "unable to open config file: Stat: The specified key does not exist.",
  "unable to open config file: Stat: The specified bucket does not exist",
  "unable to open config file: Lstat: file does not exist",
  "unable to open config file: conn.Object: Object Not Found",
  "unable to open config file: blob.GetProperties: storage: service returned error: StatusCode=404",
])("takes this for a missing repository: %s", (cause) => {
  expect(isMissing(cause)).toBe(true);
});

it.each([
  "Stat: Access Denied.",
  "Stat: The Access Key Id you provided does not exist in our records.",
  "Stat: The request signature we calculated does not match the signature you provided.",
  "unexpected HTTP response (401): 401 Unauthorized",
  'Head "https://example.org:404/config": dial tcp: lookup example.org: no such host',
])("does not take this for a missing repository: %s", (cause) => {
  expect(isMissing(`unable to open config file: ${cause}`)).toBe(false);
});
