/** Finds the literal commands in one of Codex's scripts, by its tokens alone. A script is never evaluated. */
import { lookUp } from '../fields.ts'

const MAX_SCRIPT = 200_000
const token = /\/\/.*|\/\*[\s\S]*?(?:\*\/|$)|"(?:[^"\\]|\\[\s\S])*"?|'(?:[^'\\]|\\[\s\S])*'?|`(?:[^`\\]|\\[\s\S])*`?|\w+|=>|\S/g
/** After any of these, a call may not have run. */
const branches = /^(?:if|for|while|switch|catch|function|class|return|throw|exit|=>|[?&|/])$/
const escapes = { n: '\n', t: '\t', r: '\r' }

function literal(written = ''): string | undefined {
  if (!/^["'`]/.test(written) || (written[0] === '`' && written.includes('${'))) return undefined
  return written
    .slice(1, -1)
    .replace(/\\(u[\da-fA-F]{4}|[\s\S])/g, (_, code: string) =>
      code.length > 1 ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : (lookUp(escapes, code) ?? code),
    )
}

export interface ScriptCall {
  tool: string
  /** The arguments that are a string or a number. */
  fields: Map<string, string>
  /** It runs whenever the script does. */
  isCertain: boolean
}

export function callsInScript(script: string): ScriptCall[] {
  const tokens = (script.slice(0, MAX_SCRIPT).match(token) ?? []).filter((one) => !/^\/[/*]/.test(one))
  const calls: ScriptCall[] = []
  let open: ScriptCall | undefined
  let isCertain = true
  for (const [at, one] of tokens.entries()) {
    const [sign, value = '', after] = tokens.slice(at + 1, at + 4)
    isCertain &&= !branches.test(one)
    if (one === ')') open = undefined
    else if (one === 'tools' && sign === '.' && after === '(') {
      open = { tool: value, fields: new Map(), isCertain }
      calls.push(open)
    } else if (sign === ':' && (after === ',' || after === '}')) {
      const given = /^\d+$/.test(value) ? value : literal(value)
      if (given !== undefined) open?.fields.set(literal(one) ?? one, given)
    }
  }
  return calls
}
