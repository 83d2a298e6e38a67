import { gunzipSync, gzipSync } from "node:zlib";
import { ApiError } from "@drover/lib/marathon/model/api-error";

const gzipMagic = 0x1f;

export interface NodeLimits {
  /** `--zk_max_node_size` */
  maxNodeBytes: number;
  /** Larger values are compressed, `--zk_compression_threshold`; infinite with `--disable_zk_compression`. */
  compressAboveBytes: number;
}

/** Serializes a value for a ZooKeeper node. @throws ApiError 422 if it exceeds the size limit */
export function encode(value: unknown, { maxNodeBytes, compressAboveBytes }: NodeLimits): Buffer {
  const plain = Buffer.from(JSON.stringify(value));
  const packed = plain.length > compressAboveBytes ? gzipSync(plain) : plain;
  if (packed.length <= maxNodeBytes) return packed;
  throw new ApiError(422, `the definition is ${packed.length} bytes, but at most ${maxNodeBytes} can be stored`);
}

export function decode<T>(data: Buffer): T {
  const plain = data[0] === gzipMagic ? gunzipSync(data) : data;
  return JSON.parse(plain.toString("utf8")) as T;
}
