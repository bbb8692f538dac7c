import type { Method } from '../../../node-core/contract/method.ts'

interface Schema {
  readonly maxLength?: number | null
  readonly def: { readonly innerType?: Schema; readonly in?: Schema }
}

function maxLengthOf(schema: Schema | undefined): number | undefined {
  return schema && (schema.maxLength ?? maxLengthOf(schema.def.innerType ?? schema.def.in))
}

/** The most characters that a method accepts in a text field of its input. */
export const limitOf = <M extends Method>(method: M, field: keyof M['input']['shape'] & string): number | undefined =>
  maxLengthOf(method.input.shape[field] as Schema | undefined)
