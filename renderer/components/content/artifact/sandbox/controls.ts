// biome-ignore-all lint/correctness/noComponentHookFactories: each factory runs once, when the module loads
/** Stand-ins for the shadcn/ui components that hold a value, built from the browser's own controls. */
import {
  type ChangeEvent,
  Children,
  createContext,
  createElement as h,
  isValidElement,
  type ReactNode,
  use,
  useState,
} from 'react'
import { field, styled } from './basic-components.ts'

interface Props<Value = string> {
  id?: string
  className?: string
  disabled?: boolean
  children?: ReactNode
  value?: Value
  defaultValue?: Value
  onValueChange?(value: Value): void
}
interface CheckProps extends Pick<Props, 'id' | 'className' | 'disabled'> {
  checked?: boolean
  defaultChecked?: boolean
  onCheckedChange?(isChecked: boolean): void
}
type Change = ChangeEvent<HTMLInputElement>

/** The page's value if it gives one, and otherwise the control's own. */
function useValue({ value, defaultValue = '', onValueChange }: Props): [string, (value: string) => void] {
  const [own, setOwn] = useState(defaultValue)
  function set(next: string): void {
    setOwn(next)
    onValueChange?.(next)
  }
  return [value ?? own, set]
}

const ChosenTab = createContext<ReturnType<typeof useValue>>(['', () => {}])

const Tabs = (props: Props): ReactNode =>
  h(ChosenTab, { value: useValue(props) }, h('div', { className: props.className }, props.children))

function TabsTrigger({ value = '', className = '', disabled, children }: Props): ReactNode {
  const [chosen, choose] = use(ChosenTab)
  const look = 'inline-flex items-center justify-center rounded-md px-3 py-1.5 text-sm font-medium aria-selected:bg-white'
  const state = { 'aria-selected': chosen === value, 'data-state': chosen === value ? 'active' : 'inactive' }
  return h(
    'button',
    { type: 'button', role: 'tab', ...state, disabled, className: `${look} ${className}`, onClick: () => choose(value) },
    children,
  )
}

const TabsContent = ({ value, className = '', children }: Props): ReactNode =>
  use(ChosenTab)[0] === value && h('div', { role: 'tabpanel', className: `mt-2 ${className}` }, children)

const SelectItem = ({ value, disabled, children }: Props): ReactNode => h('option', { value, disabled }, children)

function placeholderIn(nodes: ReactNode): string | undefined {
  return Children.toArray(nodes)
    .filter((node) => isValidElement<{ placeholder?: string; children?: ReactNode }>(node))
    .map(({ props }) => props.placeholder ?? placeholderIn(props.children))
    .find(Boolean)
}

function Select(props: Props): ReactNode {
  const [value, set] = useValue(props)
  return h(
    'select',
    { value, disabled: props.disabled, className: field, onChange: ({ target }: Change) => set(target.value) },
    h('option', { value: '', hidden: true }, placeholderIn(props.children)),
    props.children,
  )
}

const Checkbox = ({ onCheckedChange, ...props }: CheckProps): ReactNode =>
  h('input', { ...props, type: 'checkbox', onChange: ({ target }: Change) => onCheckedChange?.(target.checked) })

const Slider = ({ value, defaultValue, onValueChange, className = '', ...props }: Props<number[]>): ReactNode =>
  h('input', {
    ...props,
    ...(value ? { value: value[0] } : { defaultValue: defaultValue?.[0] }),
    type: 'range',
    className: `w-full ${className}`,
    onChange: ({ target }: Change) => onValueChange?.([target.valueAsNumber]),
  })

const Progress = ({ value = 0, className = '' }: Props<number>): ReactNode =>
  h('progress', { value, max: 100, className: `w-full ${className}` })

const Group = createContext<ReturnType<typeof useValue>>(['', () => {}])

const group = (classes: string) =>
  function ChoiceGroup(props: Props): ReactNode {
    return h(Group, { value: useValue(props) }, h('div', { className: `${classes} ${props.className ?? ''}` }, props.children))
  }

function RadioGroupItem({ value = '', id, disabled, className }: Props): ReactNode {
  const [chosen, choose] = use(Group)
  return h('input', { type: 'radio', id, disabled, className, checked: chosen === value, onChange: () => choose(value) })
}

const toggleButton = ({ className = '', disabled, children }: Props, isPressed: boolean, onClick: () => void): ReactNode =>
  h(
    'button',
    {
      'type': 'button',
      'aria-pressed': isPressed,
      'className': `rounded-md px-3 py-2 text-sm aria-pressed:bg-gray-200 ${className}`,
      disabled,
      onClick,
    },
    children,
  )

function ToggleGroupItem(props: Props): ReactNode {
  const [chosen, choose] = use(Group)
  return toggleButton(props, chosen === props.value, () => choose(props.value ?? ''))
}

function Toggle(props: Props & { pressed?: boolean; onPressedChange?(isPressed: boolean): void }): ReactNode {
  const [own, setOwn] = useState(false)
  const isPressed = props.pressed ?? own
  return toggleButton(props, isPressed, () => {
    setOwn(!isPressed)
    props.onPressedChange?.(!isPressed)
  })
}

const Calendar = ({ onSelect }: { onSelect?(day: Date): void }): ReactNode =>
  h('input', {
    type: 'date',
    className: field,
    onChange: ({ target }: Change) => target.value && onSelect?.(new Date(`${target.value}T00:00`)),
  })

const contents = ({ children }: Props): ReactNode => children
const nothing = (): ReactNode => null

export const controls = {
  Calendar,
  Checkbox,
  Progress,
  RadioGroup: group('grid gap-2'),
  RadioGroupItem,
  Select,
  SelectContent: contents,
  SelectGroup: contents,
  SelectItem,
  SelectLabel: nothing,
  SelectTrigger: nothing,
  SelectValue: nothing,
  Slider,
  Switch: Checkbox,
  Tabs,
  TabsContent,
  TabsList: styled('div', 'flex flex-wrap gap-1 rounded-lg bg-gray-100 p-1 text-gray-900'),
  TabsTrigger,
  Toggle,
  ToggleGroup: group('flex items-center gap-1'),
  ToggleGroupItem,
}
