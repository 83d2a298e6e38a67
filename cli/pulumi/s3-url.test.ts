import { expect, it } from "vitest";
import { canonicalS3Url } from "./s3-url";

const server = "s3://state/shop?endpoint=https://s3.example.org";

it.each([
  [`${server}&use_path_style=true`, `${server}&s3ForcePathStyle=true`],
  [`${server}&force_path_style=true&awssdk=v2`, `${server}&s3ForcePathStyle=true&awssdk=v1`],
  [`${server}&forcePathStyle&disable_https=true`, `${server}&s3ForcePathStyle=true&disableSSL=true`],
  ["s3://state/shop?endpoint_url=https://s3.example.org", server],
  ["s3:s3.example.org/state/shop", `${server}&s3ForcePathStyle=true`],
  ["s3:http://minio:9000/state?region=eu", "s3://state?endpoint=http://minio:9000&s3ForcePathStyle=true&region=eu"],
  ["s3://state?endpoint=http://10.0.0.7:3900", "s3://state?endpoint=http://10.0.0.7:3900&s3ForcePathStyle=true"],
  ["s3://state?endpoint=localhost%3A3900", "s3://state?endpoint=localhost%3A3900&s3ForcePathStyle=true"],
])("%s becomes %s", (given, expected) => {
  expect(canonicalS3Url(given)).toBe(expected);
  expect(canonicalS3Url(expected)).toBe(expected);
});

it.each([
  "s3://state/shop",
  "s3://state?region=eu-west-1&awssdk=v2&profile=ops",
  server,
  "s3://state?endpoint=http://10.0.0.7:3900&s3ForcePathStyle=true&awssdk=v1",
  "azblob://state?protocol=http&domain=127.0.0.1:10000",
])("keeps %s, which Pulumi accepts", (url) => {
  expect(canonicalS3Url(url)).toBe(url);
});
