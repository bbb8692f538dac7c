/**
 * Looks up the data that a component's script writes out as literals. The script is never run: a value that needs a function
 * of the script is unknown, which is `undefined` here.
 */
import type { AnyNode } from 'acorn'
import type { Json } from '../../../../../contract/content.ts'
import { arr, lookUp, obj } from '../../fields.ts'

export type Value = Json | undefined
export type Scope = Map<string, Value>

const MAX_TEXT_LENGTH = 50_000
const MAX_WORDS = 5000

export const shown = (value: Value): string =>
  typeof value === 'string' || typeof value === 'number' ? String(value).slice(0, MAX_TEXT_LENGTH) : ''

function member(holder: Value, key: string): Value {
  const list = arr(holder)
  if (list) return key === 'length' ? list.length : list[Number(key || Number.NaN)]
  return lookUp(obj(holder) ?? {}, key)
}

const keyOf = (key: AnyNode, computed: boolean, scope: Scope): string =>
  key.type === 'Identifier' && !computed ? key.name : shown(valueIn(key, scope))

function combined(operator: string, left: Value, right: Value): Value {
  if (left === undefined || right === undefined) return undefined
  if (/^[=!]==?$/.test(operator)) return (left === right) === operator.startsWith('=')
  if (typeof left !== 'number' || typeof right !== 'number') return operator === '+' ? shown(left) + shown(right) : undefined
  const results = {
    '+': left + right,
    '-': left - right,
    '*': left * right,
    '/': left / right,
    '<': left < right,
    '>': left > right,
  }
  return lookUp(results, operator)
}

/** A state's first value, and the formatting of a number or list. */
function formatted(method: string, holder: Value, argument: Value): Value {
  if (method === 'useState') return argument === undefined ? undefined : [argument]
  if (method === 'join') return arr(holder) && wordsIn(holder).join(shown(argument ?? ',').slice(0, 10))
  if (typeof holder !== 'number') return undefined
  if (method === 'toFixed') return holder.toFixed(Math.min(20, Math.abs(Number(shown(argument)))))
  return method === 'toLocaleString' ? holder : undefined
}

export function valueIn(node: AnyNode | null | undefined, scope: Scope): Value {
  const of = (inner: AnyNode | null | undefined): Value => valueIn(inner, scope)
  switch (node?.type) {
    case 'Literal':
      return node.value instanceof RegExp || typeof node.value === 'bigint' ? undefined : node.value
    case 'Identifier':
      return scope.get(node.name)
    case 'ArrayExpression':
      return node.elements.map((element) => of(element) ?? null)
    case 'ObjectExpression':
      return Object.fromEntries(
        node.properties.flatMap((one) =>
          one.type === 'Property' ? [[keyOf(one.key, one.computed, scope), of(one.value) ?? null]] : [],
        ),
      )
    case 'TemplateLiteral':
      return node.quasis.reduce(
        (all, { value }, at) =>
          shown(all + value.cooked + shown(of(node.expressions[at]) ?? (at < node.expressions.length ? '…' : ''))),
        '',
      )
    case 'ChainExpression':
      return of(node.expression)
    case 'MemberExpression': {
      const [holder, key] = [of(node.object), keyOf(node.property, node.computed, scope)]
      return key && holder && typeof holder === 'object' ? (member(holder, key) ?? null) : undefined
    }
    case 'UnaryExpression': {
      const value = of(node.argument)
      return node.operator === '!' && value !== undefined ? !value : combined(node.operator, 0, value)
    }
    case 'BinaryExpression':
      return combined(node.operator, of(node.left), of(node.right))
    case 'LogicalExpression': {
      const left = of(node.left)
      if (left === undefined) return undefined
      return { '&&': left, '||': !left, '??': left === null }[node.operator] ? of(node.right) : left
    }
    case 'ConditionalExpression': {
      const test = of(node.test)
      return test === undefined ? undefined : of(test ? node.consequent : node.alternate)
    }
    case 'CallExpression':
      return node.callee.type === 'MemberExpression'
        ? formatted(keyOf(node.callee.property, node.callee.computed, scope), of(node.callee.object), of(node.arguments[0]))
        : undefined
    default:
      return undefined
  }
}

/** The list that an expression such as `rows.filter(…)` starts from. */
export const listBehind = (node: AnyNode | undefined, scope: Scope): Value =>
  node?.type === 'CallExpression' && node.callee.type === 'MemberExpression'
    ? (listBehind(node.callee.object, scope) ?? listBehind(node.arguments[0], scope))
    : valueIn(node, scope)

/** Gives the names in a pattern such as `[a, {b}]` their values. */
export function bind(pattern: AnyNode | null | undefined, value: Value, scope: Scope): void {
  if (pattern?.type === 'Identifier') scope.set(pattern.name, value)
  else if (pattern?.type === 'ArrayPattern')
    for (const [at, element] of pattern.elements.entries()) bind(element, member(value, String(at)), scope)
  else if (pattern?.type === 'ObjectPattern')
    for (const one of pattern.properties)
      if (one.type === 'Property') bind(one.value, member(value, keyOf(one.key, one.computed, scope)), scope)
}

/** The texts and numbers in a value. Values can share parts, so the walk is bounded. */
export function wordsIn(value: Value): string[] {
  const words: string[] = []
  const waiting = [value]
  let length = 0
  for (let steps = 0; waiting.length > 0 && length < MAX_TEXT_LENGTH && steps < MAX_WORDS; steps++) {
    const next = waiting.pop()
    length += shown(next).length
    if (next && typeof next === 'object')
      waiting.push(
        ...Object.values(next)
          .slice(0, MAX_WORDS - steps)
          .reverse(),
      )
    else if (shown(next)) words.push(shown(next))
  }
  return words
}
