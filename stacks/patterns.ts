import * as z from "zod";

/** A lower-case RFC 1123 label, which is valid as a host name and as a container name. */
export const labelPattern = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;

export const label = z
  .string()
  .regex(labelPattern, "lower-case letters, digits and inner dashes, at most 63 characters");

/** Safe without quoting in shell scripts, unit files and environment files. */
export const plainWord = z.string().regex(/^[A-Za-z0-9._-]{1,128}$/, "letters, digits, dots, dashes and underscores");

/** The prefix of an app's id or a job's name that volumes are named after. */
export const volumeOwner = z
  .string()
  .regex(/^[A-Za-z0-9][A-Za-z0-9.-]*$/, "a name without slashes and underscores, such as shop");

/** Availability zones of a cloud. */
export const zones = z.array(plainWord);
