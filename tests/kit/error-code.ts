/** The code of the `VivimError` that some work throws, or 'none' if it succeeds. Any other error fails the test. */
import { type ErrorCode, isVivimError } from '../../node-core/contract/errors.ts'

function codeOfError(error: unknown): ErrorCode {
  if (isVivimError(error)) return error.code
  throw error
}

export async function codeOf(work: Promise<unknown> | (() => unknown)): Promise<ErrorCode | 'none'> {
  try {
    await (typeof work === 'function' ? work() : work)
    return 'none'
  } catch (error) {
    return codeOfError(error)
  }
}

export function codeOfSync(work: () => unknown): ErrorCode | 'none' {
  try {
    work()
    return 'none'
  } catch (error) {
    return codeOfError(error)
  }
}
