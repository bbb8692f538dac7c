import { MenuButton, MenuItem, MenuItemCheckbox, MenuProvider, MenuSeparator } from '@ariakit/react'
import { Check, Ellipsis, type LucideIcon } from 'lucide-react'
import { type ReactNode, type RefObject, useEffect, useRef, useState } from 'react'
import buttons from '../button.module.css'
import css from './menu.module.css'
import { PopupMenu } from './popup-menu.tsx'

export interface Action {
  readonly name: string
  readonly icon?: LucideIcon
  readonly danger?: boolean
  /** Makes the item a checkbox. */
  readonly checked?: boolean
  readonly keys?: string
  readonly act: () => void
}

/** An overflow menu with separators between `groups`. Each message has one, so it is a plain button until its first press. */
export function ActionMenu(props: {
  label: string
  groups: readonly (readonly Action[])[]
  quiet?: boolean
  /** The button. */
  ref?: RefObject<HTMLButtonElement | null>
}) {
  const { label, groups, quiet } = props
  const own = useRef<HTMLButtonElement>(null)
  const ref = props.ref ?? own
  // `detail` tells a key from a pointer, which decides where the menu puts the focus.
  const [press, setPress] = useState<{ detail: number }>()
  useEffect(() => {
    if (!press) return
    ref.current?.focus({ preventScroll: true })
    ref.current?.dispatchEvent(new MouseEvent('click', { bubbles: true, cancelable: true, ...press }))
  }, [press, ref])
  const button = {
    ref,
    'className': buttons['icon'],
    'aria-label': label,
    'title': label,
    'data-quiet': quiet,
    'children': <Ellipsis size={16} aria-hidden />,
  }
  if (!press)
    return (
      <button
        {...button}
        type="button"
        aria-haspopup="menu"
        aria-expanded={false}
        onClick={({ detail }) => setPress({ detail })}
        onKeyDown={(event) => {
          if (event.key !== 'ArrowDown' || event.altKey) return
          event.preventDefault()
          setPress({ detail: 0 })
        }}
      />
    )
  return (
    <MenuProvider placement="bottom-end">
      <MenuButton {...button} />
      <PopupMenu>
        {groups.map((group, at) => (
          <Group key={group[0]?.name ?? at} first={at === 0}>
            {group.map((action) => (
              <Item key={action.name} action={action} />
            ))}
          </Group>
        ))}
      </PopupMenu>
    </MenuProvider>
  )
}

const Group = ({ first, children }: { first: boolean; children: ReactNode }) => (
  <>
    {!first && <MenuSeparator className={css.separator} />}
    {children}
  </>
)

function Item({ action: { name, icon: Icon, danger, checked, keys, act } }: { action: Action }) {
  const inside = (
    <>
      <span className={css.icon}>{checked ? <Check size={16} aria-hidden /> : Icon && <Icon size={16} aria-hidden />}</span>
      <span>{name}</span>
      {keys && <kbd>{keys}</kbd>}
    </>
  )
  if (checked === undefined)
    return (
      <MenuItem className={css.item} data-danger={danger} onClick={act}>
        {inside}
      </MenuItem>
    )
  return (
    <MenuItemCheckbox className={css.item} name={name} checked={checked} onClick={act} hideOnClick>
      {inside}
    </MenuItemCheckbox>
  )
}
