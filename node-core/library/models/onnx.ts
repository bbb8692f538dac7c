/** Writes an ONNX file. The field numbers are those of `onnx.proto`. */
import protobuf from 'protobufjs/minimal.js'

type Field = readonly [number: number, value: number | string | Uint8Array | { float: number }]
type Values = Float32Array | Int8Array | BigInt64Array
type Attribute = number | readonly number[] | { float: number }

export const elementTypes = { float: 1, int8: 3, int32: 6, int64: 7 }
const attributeTypes = { float: 1, int: 2, ints: 7 }
const wireTypes = { varint: 0, bytes: 2, fixed32: 5 }
const IR_VERSION = 8
const MICROSOFT = 'com.microsoft'
const operatorSets = { '': 17, [MICROSOFT]: 1 }
const microsoftOperators = new Set(['Gelu', 'DynamicQuantizeMatMul'])

function message(...fields: Field[]): Uint8Array {
  const writer = protobuf.Writer.create()
  for (const [number, value] of fields) {
    const tag = (type: number) => writer.uint32(number * 8 + type)
    if (typeof value === 'number') tag(wireTypes.varint).int64(value)
    else if (typeof value === 'string') tag(wireTypes.bytes).string(value)
    else if ('float' in value) tag(wireTypes.fixed32).float(value.float)
    else tag(wireTypes.bytes).bytes(value)
  }
  return writer.finish()
}
const repeated = (number: number, values: readonly Field[1][]): Field[] => values.map((value) => [number, value])

function attribute([name, value]: [string, Attribute]): Uint8Array {
  if (typeof value === 'number') return message([1, name], [3, value], [20, attributeTypes.int])
  if ('float' in value) return message([1, name], [2, value], [20, attributeTypes.float])
  return message([1, name], ...repeated(8, value), [20, attributeTypes.ints])
}
const valueInfo = (name: string, type: number): Uint8Array => message([1, name], [2, message([1, message([1, type])])])

/** Each method returns the name of the value that it adds. */
export interface Graph {
  /** Holds 32-bit integers by default. */
  input(name: string, type?: number): string
  constant(values: Values, shape?: readonly number[]): string
  apply(operator: string, inputs: readonly string[], attributes?: Record<string, Attribute>): string
}

/** `build` returns the only output, which holds floats. */
export function writeOnnx(build: (graph: Graph) => string): Uint8Array {
  const fields: Field[] = []
  const output = build({
    input(name, type = elementTypes.int32) {
      fields.push([11, valueInfo(name, type)])
      return name
    },
    constant(values, shape = [values.length]) {
      const name = `v${fields.length}`
      const type = values instanceof Float32Array ? 'float' : values instanceof Int8Array ? 'int8' : 'int64'
      const bytes = new Uint8Array(values.buffer, values.byteOffset, values.byteLength)
      fields.push([5, message(...repeated(1, shape), [2, elementTypes[type]], [8, name], [9, bytes])])
      return name
    },
    apply(operator, inputs, attributes = {}) {
      const name = `v${fields.length}`
      const domain = microsoftOperators.has(operator) ? MICROSOFT : ''
      const options = repeated(5, Object.entries(attributes).map(attribute))
      fields.push([1, message(...repeated(1, inputs), [2, name], [4, operator], ...options, [7, domain])])
      return name
    },
  })
  const graph = message(...fields, [2, 'model'], [12, valueInfo(output, elementTypes.float)])
  const imports = Object.entries(operatorSets).map(([domain, version]) => message([1, domain], [2, version]))
  return message([1, IR_VERSION], [7, graph], ...repeated(8, imports))
}
