/** What a page gets for any module of shadcn/ui. */
import { createElement as h, type ReactNode } from 'react'
import { basicComponents } from './basic-components.ts'
import { controls } from './controls.ts'
import { overlays } from './overlays.ts'

/** A part without a stand-in shows its content, so that the rest of the page works. */
const Unknown = ({ className, children }: { className?: string; children?: ReactNode }): ReactNode =>
  typeof children === 'function' ? null : h('div', { className: className ?? 'contents' }, children)

function toast(message: string | { title?: string; description?: string }): void {
  alert(typeof message === 'string' ? message : [message.title, message.description].filter(Boolean).join('\n'))
}

/** Joins class names. An object gives the names whose values are true. */
const cn = (...values: unknown[]): string =>
  values
    .flat(3)
    .flatMap((value) =>
      typeof value === 'object' && value ? Object.entries(value).flatMap(([name, isOn]) => (isOn ? name : [])) : value,
    )
    .filter(Boolean)
    .join(' ')

const known: Record<string, unknown> = {
  __esModule: true,
  ...basicComponents,
  ...controls,
  ...overlays,
  cn,
  toast,
  useToast: () => ({ toast }),
}

export const components = new Proxy(known, {
  get: (_, name: string) =>
    known[name] ?? (/^use[A-Z]/.test(name) ? () => ({}) : /^[A-Z]|^default$/.test(name) ? Unknown : () => ''),
})
