/** Zod's generated parsers, for schemas on a hot path. Each is built on first use, so that startup does not wait for it. */
import { z } from 'zod'

const parsers = new WeakMap<z.ZodType, z.ZodType>()

/** Gives the same results and errors as `schema`. */
export function compiled<Schema extends z.ZodType>(schema: Schema): Schema {
  return parsers.getOrInsertComputed(schema, () => z.compile(schema)) as Schema
}
