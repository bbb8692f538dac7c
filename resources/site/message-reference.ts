/** Writes the reference of messages between accounts, as Markdown, from their definitions. */
import { z } from 'zod'
import { didPattern, entityPattern } from '../../node-core/contract/ids.ts'
import { type WireKind, wireKinds } from './wire-kinds.ts'

type Schema = z.core.JSONSchema.JSONSchema
const patternNames = new Map([
  [didPattern.source, 'did'],
  [entityPattern.source, 'id'],
])
const MAX_ONE_LINE = 60
const atMost = (limit: number | undefined): string => (limit === undefined ? '' : ` (max ${limit})`)

function fieldsOf({ properties = {}, required = [] }: Schema, named: Record<string, Schema>): string {
  const lines = Object.entries(properties).map(([name, value]) => {
    const note = typeof value === 'object' && value.description && !value.pattern ? ` // ${value.description}` : ''
    return `${name}${required.includes(name) ? '' : '?'}: ${notation(value, named)}${note}`
  })
  const joined = lines.join(', ')
  const isShort = joined.length <= MAX_ONE_LINE && !/\n|\/\//.test(joined)
  return isShort ? `{${joined}}` : `{\n  ${lines.join('\n').replaceAll('\n', '\n  ')}\n}`
}

/** A schema in the notation that `message-types.md` explains. */
function notation(schema: z.core.JSONSchema._JSONSchema | undefined, named: Record<string, Schema>): string {
  if (typeof schema !== 'object') return 'any'
  const inner = (one: z.core.JSONSchema._JSONSchema | undefined): string => notation(one, named)
  const [choices, values] = [schema.anyOf ?? schema.oneOf, 'const' in schema ? [schema.const] : schema.enum]
  if (schema.$ref) return inner(named[schema.$ref.split('/').at(-1) ?? ''])
  if (choices) return choices.map(inner).join(' | ')
  if (values) return values.map((value) => JSON.stringify(value)).join(' | ')
  if (schema.format === 'binary') return 'bytes'
  if (schema.prefixItems) return `[${schema.prefixItems.map(inner).join(', ')}]`
  if (schema.type === 'array') return `list${atMost(schema.maxItems)} of ${inner([schema.items].flat()[0])}`
  if (schema.type === 'object')
    return schema.properties ? fieldsOf(schema, named) : `map of ${inner(schema.additionalProperties)}`
  if (schema.type === 'string')
    return schema.pattern ? (patternNames.get(schema.pattern) ?? `text /${schema.pattern}/`) : `text${atMost(schema.maxLength)}`
  return [schema.type ?? 'any'].flat().join(' | ')
}

function block(schema: z.ZodType): string {
  const json = z.toJSONSchema(schema, {
    unrepresentable: 'any',
    override({ zodSchema, jsonSchema }) {
      // Messages use custom schemas only for byte strings, which JSON Schema lacks.
      if (zodSchema._zod.def.type === 'custom') jsonSchema.format = 'binary'
    },
  })
  return `\`\`\`text\n${notation(json, json.$defs ?? {})}\n\`\`\``
}

export function describeKind({ type, purpose, since, audience, schema, reply }: WireKind): string {
  const kind = reply ? 'Request' : audience ? 'Message' : 'Statement'
  const to =
    typeof audience === 'object' ? `control. ${audience.control}` : `${audience ?? 'that of the message that carries it'}.`
  const parts = [`### ${type}`, purpose, `${kind}, since ${since}. Audience: ${to}`, block(schema)]
  return [...parts, ...(reply ? ['Reply:', block(reply)] : [])].join('\n\n')
}

export async function messageReference(checkout: string): Promise<string> {
  const kinds = [...(await wireKinds(checkout)).values()].sort((a, b) => (a.type < b.type ? -1 : 1))
  const topics = [...Map.groupBy(kinds, ({ type }) => type.split('.')[0])]
  const contents = topics.map(([topic]) => `[${topic}](#${topic})`).join(' · ')
  return ['', contents, ...topics.flatMap(([topic, group]) => [`## ${topic}`, ...group.map(describeKind)])].join('\n\n')
}
