/** Runs in the sandbox. It provides React, and compiles and runs the page's `text/babel` scripts. */
import * as React from 'react'
import * as ReactDOM from 'react-dom'
import { createRoot } from 'react-dom/client'
import * as ReactIs from 'react-is'
import { transform } from 'sucrase'
import { isD3 } from '../needs.ts'
import { components } from './components.ts'
import { stillMotion } from './still-motion.ts'

type Exports = Record<string, unknown>
type IconNode = readonly (readonly [string, object])[]
const globals = window as unknown as Record<string, Exports | undefined>

/** `render` is how React 17 started. */
const dom = { ...ReactDOM, createRoot, render: (node: React.ReactNode, parent: Element) => createRoot(parent).render(node) }

function iconOf(node: IconNode): React.FC<{ size?: number; color?: string }> {
  const look = { viewBox: '0 0 24 24', fill: 'none', strokeWidth: 2, strokeLinecap: 'round', strokeLinejoin: 'round' }
  return ({ size = 24, color = 'currentColor', ...props }) =>
    React.createElement(
      'svg',
      { ...look, width: size, height: size, stroke: color, ...props },
      node.map(([tag, attributes], key) => React.createElement(tag, { ...attributes, key })),
    )
}

/** Lucide's icons as components. Models invent names, and those get a circle. */
const icons = new Proxy({ __esModule: true } as Exports, {
  get(made, name: string) {
    const all = globals['lucide'] ?? {}
    made[name] ??= iconOf((all[name] ?? all[name.replace(/^Lucide|Icon$/, '')] ?? all['Circle']) as IconNode)
    return made[name]
  },
})

const chart = (): Exports => ({
  ...globals['Chart'],
  __esModule: true,
  default: globals['Chart'],
  Chart: globals['Chart'],
  registerables: [],
})
const modules: Record<string, () => unknown> = {
  'react': () => ({ ...React }),
  'react-dom': () => dom,
  'react-dom/client': () => dom,
  'lucide-react': () => icons,
  'recharts': () => globals['Recharts'],
  'chart.js': chart,
  'chart.js/auto': chart,
  'framer-motion': () => stillMotion,
}

function load(name: string): unknown {
  if (/^@\/(?:components\/ui\/|lib\/utils$|hooks\/use-toast$)/.test(name)) return components
  if (isD3.test(name)) return globals['d3']
  if (name.endsWith('.css')) return {}
  if (Object.hasOwn(modules, name)) return modules[name]?.()
  throw new Error(`Cannot find module '${name}'`)
}

/** The policy forbids `eval`, so the code runs as a script element. */
function run(source: string, isComponent: boolean): void {
  const { code } = transform(source, { transforms: ['jsx', 'typescript', 'imports'], production: true })
  const exports: Exports = {}
  Object.assign(window, { exports, require: load })
  // A component's names, such as `History` or `top`, must not clash with the window's.
  const textContent = isComponent
    ? `(() => {${code}\n;exports.default ??= typeof App === 'undefined' ? undefined : App})()`
    : code
  document.head.append(Object.assign(document.createElement('script'), { textContent }))
  const root = document.getElementById('root')
  if (!isComponent || !root) return
  const component = exports['default'] ?? Object.values(exports).findLast((value) => typeof value === 'function')
  if (!component) throw new Error('No component is exported.')
  createRoot(root).render(React.createElement(component as React.FC))
}

const hooks = Object.fromEntries(Object.entries(React).filter(([name]) => /^use[A-Z]/.test(name)))
Object.assign(window, { ...hooks, React, ReactDOM: dom, ReactIs })

addEventListener('DOMContentLoaded', () => {
  for (const { dataset, text } of document.querySelectorAll<HTMLScriptElement>('script[type="text/babel"]'))
    run(dataset['component'] ?? text, 'component' in dataset)
})
