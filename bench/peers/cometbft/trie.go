package main

import "crypto/sha256"

// tree is a node of a sparse Merkle tree: a leaf, placed as high as it is alone, or a subtree with two or more leaves.
type tree struct {
	below      [2]*tree
	key, value hash
	// Computed lazily. Zero until then.
	digest hash
}

func (n *tree) isLeaf() bool { return n.below == [2]*tree{} }

func side(key hash, depth int) byte { return key[depth/8] >> (7 - depth%8) & 1 }

func (n *tree) set(name, value []byte) *tree {
	key := sha256.Sum256(name)
	return n.with(key, &tree{key: key, value: sha256.Sum256(value)}, 0)
}

// with returns the tree with this leaf at the key. A nil leaf deletes the key.
func (n *tree) with(key hash, leaf *tree, depth int) *tree {
	if n == nil || n.isLeaf() && n.key == key {
		return leaf
	}
	if n.isLeaf() {
		if leaf == nil {
			return n
		}
		alone := n
		n = &tree{}
		n.below[side(alone.key, depth)] = alone
	}
	near := side(key, depth)
	n.below[near] = n.below[near].with(key, leaf, depth+1)
	n.digest = hash{}
	for i, child := range n.below {
		if child == nil && n.below[1-i].isLeaf() {
			return n.below[1-i]
		}
	}
	return n
}

func (n *tree) root() hash {
	if n == nil {
		return hash{}
	}
	if n.digest == (hash{}) {
		kind, first, second := byte(0), n.key, n.value
		if !n.isLeaf() {
			kind, first, second = 1, n.below[0].root(), n.below[1].root()
		}
		content := [65]byte{kind}
		copy(content[1:], first[:])
		copy(content[33:], second[:])
		n.digest = sha256.Sum256(content[:])
	}
	return n.digest
}
