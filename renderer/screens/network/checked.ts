import type { z } from 'zod'
import { VivimError } from '../../../node-core/contract/errors.ts'

/** Returns `text`, or throws an error that gives the expected format. The API's own error names only the field. */
export function checked(schema: z.ZodType, text: string): string {
  const [issue] = schema.safeParse(text).error?.issues ?? []
  if (issue) throw new VivimError('bad-request', `“${text}” ${issue.message}`)
  return text
}
