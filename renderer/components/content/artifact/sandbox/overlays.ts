// biome-ignore-all lint/correctness/noComponentHookFactories: each factory runs once, when the module loads
/** Stand-ins for the shadcn/ui components that open and close: dialogs, menus, tooltips and sections. */
import { cloneElement, createContext, createElement as h, isValidElement, type ReactNode, use, useState } from 'react'
import { styled } from './basic-components.ts'

interface Props {
  className?: string
  children?: ReactNode
  disabled?: boolean
  asChild?: boolean
  open?: boolean
  defaultOpen?: boolean
  onOpenChange?(isOpen: boolean): void
  onClick?(event: unknown): void
  onSelect?(event: unknown): void
}
type Part = (props: Props) => ReactNode

const Open = createContext<[boolean, (isOpen: boolean) => void]>([false, () => {}])

/** `onHover`: it opens under the pointer or with the focus. */
const root = (classes: string, onHover = false): Part =>
  function Root({ open, defaultOpen = false, onOpenChange, className = '', children }) {
    const [own, setOwn] = useState(defaultOpen)
    function set(next: boolean): void {
      setOwn(next)
      onOpenChange?.(next)
    }
    const [show, hide] = [() => set(true), () => set(false)]
    const hover = onHover && { onMouseEnter: show, onMouseLeave: hide, onFocus: show, onBlur: hide }
    const onKeyDown = ({ key }: KeyboardEvent) => key === 'Escape' && hide()
    return h(
      Open,
      { value: [open ?? own, set] },
      h('div', { className: `${classes} ${className}`, onKeyDown, ...hover }, children),
    )
  }

/** `next` gives the state after a press. With `asChild`, the page's own element is the button. */
const button = (classes: string, next: (isOpen: boolean) => boolean): Part =>
  function Button({ asChild, className = '', disabled, children, ...handlers }) {
    const [isOpen, set] = use(Open)
    const own = asChild && isValidElement<Props>(children) ? children : undefined
    function onClick(event: unknown): void {
      for (const handler of [own?.props.onClick, handlers.onClick, handlers.onSelect]) handler?.(event)
      set(next(isOpen))
    }
    return own
      ? cloneElement(own, { onClick })
      : h('button', { type: 'button', className: `${classes} ${className}`, disabled, onClick }, children)
  }
const toggle = (classes = ''): Part => button(classes, (isOpen) => !isOpen)
const close = (classes = ''): Part => button(classes, () => false)

const content = (classes: string): Part =>
  function Content({ className = '', children }) {
    return use(Open)[0] && h('div', { className: `${classes} ${className}` }, children)
  }

const panel = 'rounded-lg border bg-white text-gray-900 shadow-lg'
const CloseButton = close('absolute right-3 top-2 text-xl')

function Modal({ className = '', children }: Props): ReactNode {
  const look = `relative grid max-h-full w-full max-w-lg gap-4 overflow-auto p-6 ${panel} ${className}`
  return (
    use(Open)[0] &&
    h(
      'div',
      { className: 'fixed inset-0 z-50 flex items-center justify-center bg-black/50 p-4' },
      h('div', { role: 'dialog', className: look }, children, h(CloseButton, null, '×')),
    )
  )
}

const modal = {
  '': root('contents'),
  'Trigger': toggle(),
  'Content': Modal,
  'Header': styled('div', 'flex flex-col gap-1.5'),
  'Title': styled('h2', 'text-lg font-semibold'),
  'Description': styled('p', 'text-sm text-gray-600'),
  'Footer': styled('div', 'flex justify-end gap-2'),
  'Close': close(),
  'Cancel': close('rounded-md border px-4 py-2 text-sm'),
  'Action': close('rounded-md bg-gray-900 px-4 py-2 text-sm text-white'),
}
const item = close('flex w-full items-center gap-2 rounded px-2 py-1.5 text-start text-sm hover:bg-gray-100')
const popup = {
  '': root('relative inline-block'),
  'Trigger': toggle(),
  'Content': content(`absolute z-50 mt-1 min-w-40 p-2 ${panel}`),
  'Item': item,
  'RadioItem': item,
  'CheckboxItem': item,
  'Separator': styled('hr', 'my-1'),
}
const hint = {
  '': root('relative inline-block', true),
  'Trigger': button('', () => true),
  'Content': content(`absolute z-50 mt-1 w-max max-w-xs px-3 py-1.5 text-sm ${panel}`),
}

/** The parts of one kind under each of its names, as in `DialogTrigger`. */
const named = (names: string, parts: object): object =>
  Object.fromEntries(
    names.split(' ').flatMap((name) => Object.entries(parts).map(([part, component]) => [name + part, component])),
  )

export const overlays = {
  ...named('Dialog AlertDialog Sheet Drawer', modal),
  ...named('Popover DropdownMenu', popup),
  ...named('Tooltip HoverCard', hint),
  ...named('Collapsible', { '': root(''), 'Trigger': toggle(), 'Content': content('') }),
  ...named('Accordion', {
    Item: root('border-b'),
    Trigger: toggle('w-full py-4 text-start font-medium'),
    Content: content('pb-4 text-sm'),
  }),
}
