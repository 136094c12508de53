// @ts-check
// Keeps the user from leaving an editor with changes by mistake.

let hasChanges = () => false;

addEventListener('beforeunload', event => {
  if (hasChanges()) {
    event.preventDefault();
  }
});

/** @param {() => boolean} isChanged returns whether the open editor has unsaved changes */
export function guardChanges(isChanged) {
  hasChanges = isChanged;
}

export function releaseChanges() {
  hasChanges = () => false;
}

/** Returns whether the user may leave the editor. Asks if that would lose changes. */
export function mayLeave() {
  if (hasChanges() && !confirm('You have not saved your changes. Leave without them?')) {
    return false;
  }

  releaseChanges();
  return true;
}

/**
 * Keeps an editor from taking input while it saves: the save would not have that input, and closes the editor.
 * @param {HTMLElement} editor
 * @param {boolean} isLocked
 */
export function lockInput(editor, isLocked) {
  for (const control of editor.querySelectorAll('input, textarea, select, .form button')) {
    const canBeReadOnly = !control.matches('select, button, [type=checkbox]'); // a disabled control loses the focus
    control.toggleAttribute(canBeReadOnly ? 'readonly' : 'disabled', isLocked);
  }
}
