import { MenuButton, MenuProvider } from '@ariakit/react'
import { Ellipsis } from 'lucide-react'
import { type RefObject, useEffect, useRef, useState } from 'react'
import buttons from '../button.module.css'
import { type Action, PopupMenu } from './popup-menu.tsx'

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
      <PopupMenu groups={groups} />
    </MenuProvider>
  )
}
