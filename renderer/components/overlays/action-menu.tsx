import { Ellipsis } from 'lucide-react'
import { type RefObject, useEffect, useRef, useState } from 'react'
import { lazyComponent } from '../../app/lazy-component.tsx'
import buttons from '../button.module.css'
import type { Action } from './popup-menu.tsx'

const pressedMenu = lazyComponent(() => import('./pressed-menu.tsx'))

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
  const [detail, setDetail] = useState<number>()
  // The menu library is large, so it loads after the button is shown. A press reports a failure to load it.
  useEffect(() => {
    const timer = setTimeout(() => pressedMenu.begin().catch(() => {}))
    return () => clearTimeout(timer)
  }, [])
  const button = {
    ref,
    'className': buttons['icon'],
    'aria-label': label,
    'title': label,
    'data-quiet': quiet,
    'children': <Ellipsis size={16} aria-hidden />,
  }
  if (detail === undefined)
    return (
      <button
        {...button}
        type="button"
        aria-haspopup="menu"
        aria-expanded={false}
        onClick={(event) => setDetail(event.detail)}
        onKeyDown={(event) => {
          if (event.key !== 'ArrowDown' || event.altKey) return
          event.preventDefault()
          setDetail(0)
        }}
      />
    )
  const waiting = <button {...button} type="button" aria-busy />
  return <pressedMenu.Part button={button} groups={groups} detail={detail} meanwhile={waiting} />
}
