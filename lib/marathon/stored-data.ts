import { gunzipSync, gzipSync } from "node:zlib";
import type { DataFormat } from "../zookeeper/format-version";
import { ApiError } from "./model/api-error";
import type { GroupInfo } from "./model/root";

/** Raise the version only for a change that earlier releases would misread; they ignore new nodes and fields. */
export const dataFormat: DataFormat = { service: "Marathon", version: 1 };

/** A change to the desired state, with enough data to revert it. Definitions are referenced by version. */
export interface HistoryRecord {
  version: string;
  specs: { id: string; from?: string; to?: string }[];
  groups: { id: string; from?: GroupInfo; to?: GroupInfo }[];
  /** Kept only for its running deployment. Later records were dropped, so the state at this version is unknown. */
  isDetached?: true;
}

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
