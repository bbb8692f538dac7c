/** Arbitraries for the DAG-CBOR property tests. */
import * as fc from 'fast-check'

export const anyText = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 80 }),
  fc.string({ maxLength: 300 }),
  fc.string({ unit: 'grapheme' }),
)

export const anyValue = (text = anyText) =>
  fc.letrec((tie) => ({
    value: fc.oneof(
      { depthSize: 'small' },
      fc.constant(null),
      fc.boolean(),
      fc.maxSafeInteger(),
      fc.double({ noNaN: true, noDefaultInfinity: true }),
      fc.integer({ min: -300, max: 70_000 }),
      text,
      fc.uint8Array({ maxLength: 300 }),
      fc.array(tie('value'), { maxLength: 40 }),
      fc.dictionary(text, tie('value'), { maxKeys: 40 }),
    ),
  })).value
